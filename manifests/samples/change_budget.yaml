# Limits how much may change at once. The limit for unavailable machines applies to all changes, the others to updates and deletions.
# These values are for a demonstration. In production, use longer windows and lower percentages.
---
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata:
  name: default
spec:
  clusterSelector: {}
  maxUnavailable: 20%
  limits:
  - name: updates
    operations: [MachineUpdate]
    scope: Cluster
    windows:
    - {durationSeconds: 60, max: 200}
    - {durationSeconds: 3600, max: 2000}
    maxConcurrent: 20%
  - name: deletions
    operations: [MachineDelete]
    windows:
    - {durationSeconds: 60, max: 200}
