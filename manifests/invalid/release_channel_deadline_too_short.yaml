# expect: spec.waves[0].progressDeadlineSeconds in body should be greater than or equal to 10
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves: [{name: all, clusterSelector: {}, progressDeadlineSeconds: 0}]
