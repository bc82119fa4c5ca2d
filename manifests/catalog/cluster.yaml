# The objects of `kubectl endstate adopt` and `bootstrap`, in the order in which they are created. The plugin replaces ${catalog.X}.
# `create cluster` takes all but the MachineSet and the Cluster's spec.
#
# A ChangeBudget has no namespace, so it finds its Cluster by a label whose value no other namespace has. It doesn't limit new Machines.
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: "${catalog.budget}"}
spec:
  clusterSelector:
    matchLabels: {endstate.dev/change-budget: "${catalog.budget}"}
  maxUnavailable: 20%
  limits:
  - {name: updates, operations: [MachineUpdate], maxConcurrent: 20%}
  - {name: repairs, operations: [MachineRepair, MachineReinstall], maxConcurrent: 10%}
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata:
  name: ${catalog.name}
  namespace: ${catalog.namespace}
  labels: {endstate.dev/change-budget: "${catalog.budget}"}
spec:
  controlPlane: {type: Hosted, rehearseUpgrades: true}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata:
  name: ${catalog.name}-workers
  namespace: ${catalog.namespace}
spec:
  clusterName: ${catalog.name}
  selector:
    matchLabels: {pool: "${catalog.name}-workers"}
  template:
    metadata:
      labels: {pool: "${catalog.name}-workers"}
  rollout:
    maxUnavailable: 20%
---
# Its mode and its rules are those of controllers/model/default_policy.cpp.
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata:
  name: ${catalog.name}
  namespace: ${catalog.namespace}
spec:
  selector:
    matchLabels: {endstate.dev/cluster-name: "${catalog.name}"}
