# expect: the versions have changed, so the release needs another id
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: invalid-control-plane-edited}
spec:
  release: {id: one, author: alice, controlPlane: {packageVersion: {name: v1.34.4-r1}}}
  waves: [{name: all, clusterSelector: {}}]
---
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: invalid-control-plane-edited}
spec:
  release: {id: one, author: alice, controlPlane: {packageVersion: {name: v1.34.4-r2}}}
  waves: [{name: all, clusterSelector: {}}]
