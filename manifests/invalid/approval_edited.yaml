# expect: an Approval can't change
apiVersion: endstate.dev/v1alpha1
kind: Approval
metadata: {name: invalid-edited}
spec:
  channel: {name: stable, uid: 0c6f5e4a}
  releaseHash: 5d41402a
  wave: all
  gate: Before
  decision: Approve
  approvedBy: endstate-admin
---
apiVersion: endstate.dev/v1alpha1
kind: Approval
metadata: {name: invalid-edited}
spec:
  channel: {name: stable, uid: 0c6f5e4a}
  releaseHash: 5d41402a
  wave: all
  gate: Before
  decision: Reject
  approvedBy: endstate-admin
