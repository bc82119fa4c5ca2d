# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: approvals.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: Approval
    listKind: ApprovalList
    plural: approvals
    singular: approval
    shortNames:
      - eap
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Channel
          type: string
          jsonPath: ".spec.channel.name"
          description: The ReleaseChannel.
        - name: Wave
          type: string
          jsonPath: ".spec.wave"
          description: The wave.
        - name: Gate
          type: string
          jsonPath: ".spec.gate"
          description: Before or After the wave.
        - name: Decision
          type: string
          jsonPath: ".spec.decision"
          description: Approve or Reject.
        - name: By
          type: string
          jsonPath: ".spec.approvedBy"
          description: Who has decided.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the decision.
        - name: Comment
          type: string
          jsonPath: ".spec.comment"
          description: What they have said.
          priority: 1
      schema:
        openAPIV3Schema:
          description: Approval approves or rejects one gate of exactly one release of a ReleaseChannel. Deleting it before the gate has passed takes it back. endstate deletes it when the release is over.
          type: object
          properties:
            apiVersion:
              description: The API group and version.
              type: string
            kind:
              description: The kind of the object.
              type: string
            metadata:
              type: object
            spec:
              description: "spec describes the decision. It can't be changed."
              type: object
              properties:
                channel:
                  description: channel identifies the ReleaseChannel.
                  type: object
                  properties:
                    name:
                      description: name is the name of the ReleaseChannel.
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    uid:
                      description: uid is its metadata.uid, so that the Approval is void for another channel of that name.
                      type: string
                      minLength: 1
                      maxLength: 64
                  required:
                    - name
                    - uid
                releaseHash:
                  description: "releaseHash is the channel's status.releaseHash. After an edit it has another one."
                  type: string
                  minLength: 1
                  maxLength: 64
                wave:
                  description: wave is the name of the wave.
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                gate:
                  description: gate says whether the decision is about the beginning of the wave, or about going on after it.
                  type: string
                  enum:
                    - Before
                    - After
                decision:
                  description: decision is Approve or Reject. One rejection ends the release like a failure.
                  type: string
                  enum:
                    - Approve
                    - Reject
                approvedBy:
                  description: approvedBy is the user name of whoever creates the Approval.
                  type: string
                  minLength: 1
                  maxLength: 253
                comment:
                  description: "comment is a text for the channel's history."
                  type: string
                  maxLength: 256
              required:
                - channel
                - releaseHash
                - wave
                - gate
                - decision
                - approvedBy
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "an Approval can't change: delete it, and create another one"
          required:
            - spec
