# expect: spec.release.packages[0].versionRef: Required value
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet}]}
  waves: [{name: all, clusterSelector: {}}]
