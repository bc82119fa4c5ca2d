# expect: spec.comment: Too long
apiVersion: endstate.dev/v1alpha1
kind: Approval
metadata: {name: bad}
spec:
  channel: {name: stable, uid: 0c6f5e4a}
  releaseHash: 5d41402a
  wave: all
  gate: Before
  decision: Approve
  approvedBy: endstate-admin
  comment: >-
    A comment is one line of the history of a channel, which keeps twenty releases with all their decisions.
    A comment is one line of the history of a channel, which keeps twenty releases with all their decisions.
    A comment is one line of the history of a channel, which keeps twenty releases with all their decisions.
