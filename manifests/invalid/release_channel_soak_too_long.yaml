# expect: spec.waves[0].soakSeconds in body should be less than or equal to 2592000
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves: [{name: all, clusterSelector: {}, soakSeconds: 86400000}]
