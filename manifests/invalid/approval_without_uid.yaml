# expect: spec.channel.uid: Required value
apiVersion: endstate.dev/v1alpha1
kind: Approval
metadata: {name: bad}
spec:
  channel: {name: stable}
  releaseHash: 5d41402a
  wave: all
  gate: Before
  decision: Approve
  approvedBy: endstate-admin
