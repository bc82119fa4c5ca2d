# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: repairs.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: Repair
    listKind: RepairList
    plural: repairs
    singular: repair
    shortNames:
      - ere
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Subject
          type: string
          jsonPath: ".spec.subject.name"
          description: The Machine that is repaired, or the component of the control plane.
        - name: Fault
          type: string
          jsonPath: ".spec.rule"
          description: The rule that was applied.
        - name: Phase
          type: string
          jsonPath: ".status.phase"
          description: The phase of the Repair.
        - name: Step
          type: string
          jsonPath: ".status.step"
          description: The repair step that is in progress or comes next.
        - name: Reason
          type: string
          jsonPath: ".status.blockedBy.reason"
          description: Why the Repair waits.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the Repair was created.
        - name: Cluster
          type: string
          jsonPath: ".spec.clusterName"
          description: The Cluster of the subject.
          priority: 1
        - name: Policy
          type: string
          jsonPath: ".spec.policyRef.name"
          description: The RepairPolicy that has the rule.
          priority: 1
        - name: Blocked by
          type: string
          jsonPath: ".status.blockedBy.message"
          description: What the Repair waits for.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: Repair is one case of a Machine, or of a replica of a Hosted control plane, that is unhealthy, from its first symptom to its end. It is deleted 7 days after that, or earlier if there are many newer ones, but not while the Machine still has one of the symptoms that led to it.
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
              description: "spec says what is repaired, why, and in which steps. It can't be changed."
              type: object
              properties:
                clusterName:
                  description: clusterName names the Cluster of the subject, in the same namespace.
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                subject:
                  description: subject refers to what is repaired.
                  type: object
                  properties:
                    kind:
                      description: "kind is the kind of what is repaired: Machine, or ControlPlaneReplica for a replica of a Hosted control plane. A Repair of a replica gives no orders: it only records what endstate does by itself."
                      type: string
                      enum:
                        - Machine
                        - ControlPlaneReplica
                    name:
                      description: "name is the name of the Machine, or of the control plane's component."
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    uid:
                      description: uid is the UID of the Machine, or of the Cluster. Another Machine of the same name is not repaired.
                      type: string
                      minLength: 1
                      maxLength: 64
                  required:
                    - kind
                    - name
                    - uid
                policyRef:
                  description: policyRef refers to the RepairPolicy that has the rule, in the same namespace. It is not set for a replica of a control plane.
                  type: object
                  properties:
                    name:
                      description: name is the name of the object that is referred to.
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                  required:
                    - name
                rule:
                  description: rule names the rule of the RepairPolicy that was applied. It is empty for a replica of a control plane.
                  type: string
                  maxLength: 63
                requestedBy:
                  description: requestedBy is what a user wrote into the annotation endstate.dev/remediate-machine. It is empty if nobody asked for the repair.
                  type: string
                  maxLength: 253
                signs:
                  description: signs lists the symptoms that led to the repair. A Machine is healthy when it has none of these types.
                  type: array
                  items:
                    description: MachineSign describes something that is wrong with a Machine.
                    type: object
                    properties:
                      type:
                        description: type is the type of the condition or the name of the alert, for example NodeReady or KernelDeadlock.
                        type: string
                        minLength: 1
                        maxLength: 316
                      source:
                        description: source says who reported the symptom.
                        type: string
                        enum:
                          - Node
                          - Agent
                          - Probe
                          - Alert
                          - User
                      status:
                        description: "status is the status of the condition. For an alert it is True, or Unknown while its source doesn't answer."
                        type: string
                        enum:
                          - Unknown
                          - "True"
                          - "False"
                      reason:
                        description: reason is the cause as one CamelCase word. It is empty if the source gives none.
                        type: string
                        maxLength: 1024
                      message:
                        description: message is a human-readable explanation from the source.
                        type: string
                        maxLength: 1024
                      since:
                        description: since is the time when endstate first saw the symptom.
                        type: string
                        format: date-time
                      statusSince:
                        description: statusSince is the time when the status last changed. It is not set if it never has.
                        type: string
                        format: date-time
                    required:
                      - type
                      - source
                      - status
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                workflow:
                  description: "workflow is a copy of the rule's workflow at the time when the Repair was created."
                  type: array
                  items:
                    description: WorkflowStep is one step of the repair of a Machine.
                    type: object
                    properties:
                      step:
                        description: step is the kind of the repair step.
                        type: string
                        enum:
                          - Isolate
                          - Evict
                          - RestartService
                          - RecoverPackage
                          - Reboot
                          - Reinstall
                          - Replace
                          - HardwareRepair
                          - Reopen
                          - Escalate
                      slot:
                        description: slot names the package slot that RestartService and RecoverPackage concern. RestartService without a slot restarts the services of all packages.
                        type: string
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      after:
                        description: after says what Evict does with pods on an unreachable Node. LeaveBehind leaves them. OutOfService switches the Host off by its BMC and, once it is off, sets the taint node.kubernetes.io/out-of-service. Defaults to LeaveBehind.
                        type: string
                        enum:
                          - LeaveBehind
                          - OutOfService
                      timeoutSeconds:
                        description: timeoutSeconds is the number of seconds that a try may take, from its permit until the symptoms are gone. After that the next try begins, or the next step. A higher value holds for open Repairs, too. Defaults to 600.
                        type: integer
                        format: int64
                        minimum: 10
                        maximum: 604800
                      onDrainTimeout:
                        description: "onDrainTimeout says what follows if Evict could not evict all pods of a reachable Node. Hold: a person is called. Continue: the next step follows, even if a PodDisruptionBudget protects these pods. Defaults to Hold."
                        type: string
                        enum:
                          - Continue
                          - Hold
                          - Force
                      tries:
                        description: tries is the number of times that the step is tried. Defaults to 1.
                        type: integer
                        format: int64
                        minimum: 1
                        maximum: 10
                      backoffSeconds:
                        description: backoffSeconds is the number of seconds between the first try and the second. It doubles with each further try. Defaults to 30.
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 86400
                      verifySeconds:
                        description: verifySeconds is the number of seconds that the Machine must have had none of the symptoms before it counts as repaired. Defaults to 60.
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 86400
                    required:
                      - step
                    x-kubernetes-validations:
                      - rule: "!has(self.slot) || self.slot == '' || self.step in ['RestartService', 'RecoverPackage']"
                        message: slot is allowed for RestartService and RecoverPackage only
                      - rule: "self.step != 'RecoverPackage' || (has(self.slot) && self.slot != '')"
                        message: RecoverPackage needs the slot of the package
                      - rule: "!has(self.after) || self.step == 'Evict'"
                        message: after is allowed for Evict only
                      - rule: "!has(self.onDrainTimeout) || (self.step == 'Evict' && self.onDrainTimeout != 'Force')"
                        message: onDrainTimeout is allowed for Evict only, and is Hold or Continue there
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                failedRevision:
                  description: failedRevision is the revision with which the Machine has failed to come into service. It is empty if the Machine has been in service.
                  type: string
                  maxLength: 63
              required:
                - clusterName
                - subject
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "a Repair can't change: create another one"
            status:
              description: status is the observed state of the Repair. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                phase:
                  description: "phase is the phase of the Repair: Held (blockedBy says by what), Running, NeedsHuman (no step is left, or none is allowed), Recovered, Replaced or Cancelled."
                  type: string
                  enum:
                    - Held
                    - Running
                    - NeedsHuman
                    - Recovered
                    - Replaced
                    - Cancelled
                phaseTime:
                  description: phaseTime is the time when the phase began. A Repair that is Held for 24 hours becomes NeedsHuman.
                  type: string
                  format: date-time
                step:
                  description: step is the repair step that is in progress or comes next.
                  type: string
                  enum:
                    - Isolate
                    - Evict
                    - RestartService
                    - RecoverPackage
                    - Reboot
                    - Reinstall
                    - Replace
                    - HardwareRepair
                    - Reopen
                    - Escalate
                position:
                  description: position counts the steps of spec.workflow that are over.
                  type: integer
                  format: int64
                  minimum: 0
                attempt:
                  description: attempt counts the tries of the current step, starting at 0.
                  type: integer
                  format: int64
                  minimum: 0
                orders:
                  description: orders counts the orders that were given.
                  type: integer
                  format: int64
                  minimum: 0
                isolated:
                  description: "isolated says that no new pods are scheduled on the Machine's Node while the Repair is open."
                  type: boolean
                order:
                  description: order is what the Machine must do now. It is not set between two steps.
                  type: object
                  properties:
                    id:
                      description: id identifies the order. The Machine never carries out the same order twice.
                      type: string
                      minLength: 1
                      maxLength: 63
                    step:
                      description: step is the kind of the repair step.
                      type: string
                      enum:
                        - Isolate
                        - Evict
                        - RestartService
                        - RecoverPackage
                        - Reboot
                        - Reinstall
                        - Replace
                        - HardwareRepair
                        - Reopen
                        - Escalate
                    slot:
                      description: slot names the package slot that the step concerns.
                      type: string
                      maxLength: 63
                    after:
                      description: after says what Evict does with pods on an unreachable Node.
                      type: string
                      enum:
                        - LeaveBehind
                        - OutOfService
                    timeoutSeconds:
                      description: timeoutSeconds is the number of seconds that the step may take from its permit.
                      type: integer
                      format: int64
                      minimum: 0
                    identity:
                      description: identity is the status.identity that the Host had when Reinstall was ordered. The Host is installed again when it has a higher one.
                      type: integer
                      format: int64
                      minimum: 0
                    startTime:
                      description: startTime is the time when the Machine began. It is not set before the change budgets permit it.
                      type: string
                      format: date-time
                    endTime:
                      description: endTime is the time when the Machine had done it. It is not set before that.
                      type: string
                      format: date-time
                    policies:
                      description: policies is a hash of the RepairPolicies that have allowed the order. After a change of one of them, the Machine begins only when the order has been allowed again.
                      type: string
                      maxLength: 63
                  required:
                    - id
                    - step
                blockedBy:
                  description: blockedBy says what the Repair waits for, for example a ChangeBudget, a suspected rack or a person. It is not set if nothing blocks it.
                  type: object
                  properties:
                    kind:
                      description: kind is the kind of the object that prevents progress, e.g. ChangeBudget or Pod.
                      type: string
                      maxLength: 63
                    name:
                      description: name is the name of the object that prevents progress, with its namespace in front if it has one.
                      type: string
                      maxLength: 317
                    reason:
                      description: reason is a CamelCase word that says why there is no progress. Each reason has a page in docs/runbook.
                      type: string
                      maxLength: 128
                    message:
                      description: message is a human-readable explanation of the reason.
                      type: string
                      maxLength: 1024
                    since:
                      description: since is the time from which the object has been blocked.
                      type: string
                      format: date-time
                acknowledged:
                  description: acknowledged says that a person knows of the Repair. It is not set if nobody does.
                  type: object
                  properties:
                    text:
                      description: text is the value of the annotation endstate.dev/acknowledge.
                      type: string
                      minLength: 1
                      maxLength: 512
                    time:
                      description: time is the time when endstate first read the annotation.
                      type: string
                      format: date-time
                  required:
                    - text
                released:
                  description: released is the last value of the annotation endstate.dev/release that was carried out. The same value is never carried out twice.
                  type: string
                  maxLength: 512
                startTime:
                  description: startTime is the time when the first of the symptoms was seen.
                  type: string
                  format: date-time
                locateTime:
                  description: locateTime is the time when it was clear whether the cause lies in the Machine or in a wider scope.
                  type: string
                  format: date-time
                wellTime:
                  description: wellTime is the time from which the subject has had none of the symptoms. It is not set while it has one.
                  type: string
                  format: date-time
                endTime:
                  description: endTime is the time when the Repair ended. It is not set before that.
                  type: string
                  format: date-time
                history:
                  description: history lists the last 50 tries of steps, the newest last.
                  type: array
                  items:
                    description: RepairRecord records one try of a repair step.
                    type: object
                    properties:
                      step:
                        description: step is the kind of the repair step.
                        type: string
                        enum:
                          - Isolate
                          - Evict
                          - RestartService
                          - RecoverPackage
                          - Reboot
                          - Reinstall
                          - Replace
                          - HardwareRepair
                          - Reopen
                          - Escalate
                      attempt:
                        description: attempt counts the tries of the step, starting at 0.
                        type: integer
                        format: int64
                        minimum: 0
                      startTime:
                        description: startTime is the time when the try began.
                        type: string
                        format: date-time
                      endTime:
                        description: endTime is the time when the try ended.
                        type: string
                        format: date-time
                      result:
                        description: result is the result of the try. Succeeded means that the step was done, not that the Machine is healthy.
                        type: string
                        enum:
                          - Succeeded
                          - Failed
                          - TimedOut
                          - Skipped
                      message:
                        description: message is a human-readable explanation of the result.
                        type: string
                        maxLength: 1024
                    required:
                      - step
                  maxItems: 50
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "conditions lists the conditions of the Repair: Ready, Reconciling and Stalled. Stalled is True while a person is needed."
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
                admitted:
                  description: "admitted lists how many Machines were unhealthy when the Repair began. Later faults of other Machines don't stop it, but a maxUnhealthy that is lowered below this number does."
                  type: array
                  items:
                    description: RepairAdmission records how many Machines a RepairPolicy counted as unhealthy when a Repair began.
                    type: object
                    properties:
                      policy:
                        description: policy names the RepairPolicy.
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      unhealthy:
                        description: unhealthy is the number of Machines that its maxUnhealthy counted.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - policy
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                suspectsHost:
                  description: suspectsHost says that the Host is quarantined if the Machine is deleted now. Defaults to false.
                  type: boolean
                supersededBy:
                  description: supersededBy names the rule that the Repair has given way to. If its own symptoms are still there afterwards, another Repair is opened for them.
                  type: string
                  maxLength: 63
                messageTime:
                  description: messageTime is the time when the numbers in the message of blockedBy were last brought up to date. It is not set if they are those from the beginning of the wait.
                  type: string
                  format: date-time
              required:
                - phase
              default:
                observedGeneration: -1
                phase: Held
          required:
            - spec
