# expect: spec.releaseHash: Required value
apiVersion: endstate.dev/v1alpha1
kind: Approval
metadata: {name: bad}
spec:
  channel: {name: stable, uid: 0c6f5e4a}
  wave: all
  gate: Before
  decision: Approve
  approvedBy: endstate-admin
