# expect: would remove all packages from all hosts
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: invalid-omission, namespace: default}
spec:
  clusterName: hz-a
  replicas: 3
  selector: {matchLabels: {pool: workers}}
  template:
    metadata: {labels: {pool: workers}}
    spec: {packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: invalid-omission, namespace: default}
spec:
  clusterName: hz-a
  replicas: 3
  selector: {matchLabels: {pool: workers}}
  template:
    metadata: {labels: {pool: workers}}
    spec: {labels: {tier: web}}
