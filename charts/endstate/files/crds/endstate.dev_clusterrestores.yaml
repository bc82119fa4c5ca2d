# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterrestores.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: ClusterRestore
    listKind: ClusterRestoreList
    plural: clusterrestores
    singular: clusterrestore
    shortNames:
      - ecr
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: ".spec.clusterName"
          description: The Cluster that is restored.
        - name: Phase
          type: string
          jsonPath: ".status.phase"
          description: What the restore is doing.
        - name: Data
          type: date
          jsonPath: ".status.dataTime"
          description: The age of the data that it brings back.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the ClusterRestore was created.
        - name: Message
          type: string
          jsonPath: ".status.message"
          description: What it waits for, or why it has failed.
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
          description: The reason of the Ready condition.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: ClusterRestore takes the etcd of a Hosted cluster back to a backup or a snapshot. If it is deleted before the phase Releasing, the cluster gets the data back that it had.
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
              description: "spec says what is restored. It can't be changed."
              type: object
              properties:
                clusterName:
                  description: clusterName names a Hosted Cluster in the same namespace.
                  type: string
                  minLength: 1
                  maxLength: 253
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                backup:
                  description: "backup names a backup of that Cluster, as `kubectl endstate backup list` shows it."
                  type: string
                  maxLength: 15
                  pattern: "^[0-9]{8}-[0-9]{6}$"
                targetName:
                  description: targetName names the BackupTarget that has the backup. Defaults to the only one.
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                snapshot:
                  description: snapshot names one of status.controlPlane.etcd.snapshots of the Cluster.
                  type: string
                  maxLength: 16
                  pattern: "^snapshot-[0-9]+$"
              required:
                - clusterName
              x-kubernetes-validations:
                - rule: "has(self.backup) != has(self.snapshot)"
                  message: name either a backup or a snapshot
                - rule: self == oldSelf
                  message: "a ClusterRestore can't change: delete it, and create another one"
            status:
              description: status is the progress of the restore. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                phase:
                  description: "phase is what the restore is doing: Checking, Filling, Stopping, Swapping, Starting, AwaitingNodes, Releasing, and then Succeeded. Failed: nothing was stopped. If it is deleted before Releasing: StoppingAgain, SwappingBack, FillingAgain, SwappingAgain, Resuming, Cancelled."
                  type: string
                  enum:
                    - Checking
                    - Filling
                    - Stopping
                    - Swapping
                    - Starting
                    - AwaitingNodes
                    - Releasing
                    - Succeeded
                    - Failed
                    - StoppingAgain
                    - SwappingBack
                    - FillingAgain
                    - SwappingAgain
                    - Resuming
                    - Cancelled
                phaseTime:
                  description: phaseTime is when that phase began.
                  type: string
                  format: date-time
                dataTime:
                  description: dataTime is the time to which the cluster returns.
                  type: string
                  format: date-time
                message:
                  description: message is what the restore waits for, or why it has failed.
                  type: string
                  maxLength: 1024
                clusterUID:
                  description: "clusterUID is the UID of the Cluster. Another one of the same name isn't touched."
                  type: string
                  maxLength: 64
                members:
                  description: "members is the number of etcd's members."
                  type: integer
                  format: int64
                  minimum: 0
                revision:
                  description: "revision is the revision with which etcd starts: a time in microseconds, so that it is above all that its clients have seen."
                  type: integer
                  format: int64
                  minimum: 0
                sourceRevision:
                  description: "sourceRevision is etcd's revision in the backup or snapshot."
                  type: integer
                  format: int64
                  minimum: 0
                served:
                  description: served says whether clients may have seen the restored data before the restore was deleted. The former data then gets a higher revision, too.
                  type: boolean
                sourceMember:
                  description: sourceMember is the member of etcd whose former data all members then get.
                  type: integer
                  format: int64
                  minimum: 0
                cleaned:
                  description: "cleaned says whether the restore's files are gone from the members' volumes. After a success, the data that was replaced stays there for a day."
                  type: boolean
                conditions:
                  description: "conditions lists the conditions of the restore: Ready, Reconciling and Stalled."
                  type: array
                  items:
                    description: Condition describes one aspect of the state of the object, as metav1.Condition does.
                    type: object
                    properties:
                      type:
                        description: type is the type of the condition, for example Ready.
                        type: string
                        maxLength: 316
                        pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$"
                      status:
                        description: "status says whether the condition holds. Unknown means that this can't be determined."
                        type: string
                        enum:
                          - Unknown
                          - "True"
                          - "False"
                      reason:
                        description: reason is a CamelCase word that says why the condition has this status. docs/runbook has a page for each.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: message is a human-readable explanation of the reason. It may be empty.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: lastTransitionTime is the time when the status of the condition last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: observedGeneration is the metadata.generation that the condition was computed from. If metadata.generation is higher now, the condition may be outdated.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - type
                      - status
                      - reason
                      - lastTransitionTime
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              default:
                observedGeneration: -1
          required:
            - spec
