# expect: the versions have changed, so the release needs another id
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: invalid-packages-removed}
spec:
  release: {id: one, author: alice, controlPlane: {packageVersion: {name: v1}}, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves: [{name: all, clusterSelector: {}}]
---
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: invalid-packages-removed}
spec:
  release: {id: one, author: alice, controlPlane: {packageVersion: {name: v1}}}
  waves: [{name: all, clusterSelector: {}}]
