# A Cluster that follows the channel of channel.yaml, in its wave `test`. Its set takes both packages from there, and keeps its own steps.
# To keep a package out of the releases, give it a versionRef instead.
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata:
  name: hz-test
  namespace: default
  labels: {tier: test}
spec:
  channelRef: {name: stable}
  controlPlane:
    type: External
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata:
  name: hz-test-workers
  namespace: default
spec:
  clusterName: hz-test
  replicas: 3
  selector:
    matchLabels: {pool: hz-test-workers}
  template:
    metadata:
      labels: {pool: hz-test-workers}
    spec:
      packages:
      - {name: runtime, fromChannel: true}
      - {name: kubelet, fromChannel: true}
  rollout:
    steps:
    - {name: canary, updated: 1, maxFailed: 0, pause: {type: Duration, seconds: 60}}
    - {name: all, updated: 100%}
