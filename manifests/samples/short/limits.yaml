# A budget for all pools of the README's cluster together, and a policy that reports what it would repair. The budget needs a label:
#   kubectl label cluster.endstate.dev prod endstate.dev/change-budget=prod-budget
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: prod-budget}
spec:
  clusterSelector:
    matchLabels: {endstate.dev/change-budget: prod-budget}
  maxUnavailable: 20%
  limits:
  - {name: updates, operations: [MachineUpdate], maxConcurrent: 20%}
  - {name: repairs, operations: [MachineRepair, MachineReinstall], maxConcurrent: 10%}
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: prod}
spec:
  mode: Observe
  selector:
    matchLabels: {endstate.dev/cluster-name: prod}
  rules:
  - name: unreachable
    when: [{type: NodeReady, status: Unknown, forSeconds: 300}]
    workflow:
    - {step: Isolate}
    - {step: Reboot, timeoutSeconds: 900}
    - {step: HardwareRepair}
