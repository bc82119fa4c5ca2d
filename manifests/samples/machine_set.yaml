# 100 equal machines. A change of the template reaches them in steps: first one machine, then 5%, 25%, and all of them. If machines fail, it
# is rolled back automatically.
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata:
  name: workers
  namespace: default
spec:
  clusterName: hz-a
  replicas: 100
  selector:
    matchLabels: {pool: workers}
  template:
    metadata:
      labels: {pool: workers}
    spec:
      packages:
      - {name: runtime, versionRef: {name: containerd-1.7.20}}
      - {name: kubelet, versionRef: {name: kubelet-1.34.3}}
      readinessGates:
      - {conditionType: RuntimeReady}
      - {conditionType: NetworkReady}
      deletion: {nodeDrainTimeoutSeconds: 60}
  rollout:
    type: InPlace
    maxUnavailable: 20%
    pick: Spread
    progressDeadlineSeconds: 600
    machineTimeoutSeconds: 300
    steps:
    - {name: canary, updated: 1, maxFailed: 0, pause: {type: Duration, seconds: 3}}
    - {name: few, updated: 5%, pause: {type: Duration, seconds: 2}}
    - {name: quarter, updated: 25%, pause: {type: Duration, seconds: 2}}
    - {name: all, updated: 100%}
    onFailure: {action: Rollback, maxMachines: 10%}
