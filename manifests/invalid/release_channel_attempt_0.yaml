# expect: spec.release.attempt in body should be greater than or equal to 1
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, attempt: 0, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves: [{name: all, clusterSelector: {}}]
