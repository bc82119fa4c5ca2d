# expect: spec.release.packages[1]: Duplicate value
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: a}}, {name: kubelet, versionRef: {name: b}}]}
  waves: [{name: all, clusterSelector: {}}]
