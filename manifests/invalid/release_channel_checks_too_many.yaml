# expect: must have at most 8 items
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
  waves:
  - name: all
    clusterSelector: {}
    checks:
    - {name: c1, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c2, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c3, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c4, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c5, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c6, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c7, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c8, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
    - {name: c9, sourceRef: {name: prometheus}, query: up, operator: GreaterOrEqual, threshold: "1"}
