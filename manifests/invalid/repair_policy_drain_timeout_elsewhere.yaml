# expect: onDrainTimeout is allowed for Evict only
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: bad, namespace: default}
spec: {rules: [{name: r, when: [{type: NodeReady}], workflow: [{step: Reboot, onDrainTimeout: Continue}]}]}
