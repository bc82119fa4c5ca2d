# expect: spec.gate: Unsupported value: "before"
apiVersion: endstate.dev/v1alpha1
kind: Approval
metadata: {name: bad}
spec:
  channel: {name: stable, uid: 0c6f5e4a}
  releaseHash: 5d41402a
  wave: all
  gate: before
  decision: Approve
  approvedBy: endstate-admin
