# expect: the versions have changed, so the release needs another id
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: invalid-package-edited}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves: [{name: all, clusterSelector: {}}]
---
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: invalid-package-edited}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.5}}]}
  waves: [{name: all, clusterSelector: {}}]
