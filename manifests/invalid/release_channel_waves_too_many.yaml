# expect: must have at most 16 items
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves:
  - {name: w1, clusterSelector: {}}
  - {name: w2, clusterSelector: {}}
  - {name: w3, clusterSelector: {}}
  - {name: w4, clusterSelector: {}}
  - {name: w5, clusterSelector: {}}
  - {name: w6, clusterSelector: {}}
  - {name: w7, clusterSelector: {}}
  - {name: w8, clusterSelector: {}}
  - {name: w9, clusterSelector: {}}
  - {name: w10, clusterSelector: {}}
  - {name: w11, clusterSelector: {}}
  - {name: w12, clusterSelector: {}}
  - {name: w13, clusterSelector: {}}
  - {name: w14, clusterSelector: {}}
  - {name: w15, clusterSelector: {}}
  - {name: w16, clusterSelector: {}}
  - {name: w17, clusterSelector: {}}
