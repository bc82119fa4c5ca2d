# expect: spec.waves[0].approval.count in body should be less than or equal to 5
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves: [{name: all, clusterSelector: {}, approval: {before: true, group: sre, count: 6}}]
