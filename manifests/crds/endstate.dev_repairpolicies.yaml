# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: repairpolicies.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: RepairPolicy
    listKind: RepairPolicyList
    plural: repairpolicies
    singular: repairpolicy
    shortNames:
      - erp
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Mode
          type: string
          jsonPath: ".spec.mode"
          description: Whether Machines are repaired (Act) or only observed.
        - name: Rules
          type: string
          jsonPath: ".spec.rules[*].name"
          description: The names of the rules.
        - name: Unhealthy
          type: integer
          jsonPath: ".status.unhealthy"
          description: The number of selected Machines that maxUnhealthy counts.
        - name: Active
          type: integer
          jsonPath: ".status.active"
          description: The number of Machines that are being repaired.
        - name: Needs human
          type: integer
          jsonPath: ".status.needsHuman"
          description: The number of Repairs that wait for a person.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the RepairPolicy was created.
        - name: Max unhealthy
          type: string
          jsonPath: ".spec.maxUnhealthy"
          description: The number or percentage of unhealthy Machines above which no repair begins.
          priority: 1
        - name: Priority
          type: integer
          jsonPath: ".spec.priority"
          description: The priority of the policy.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: RepairPolicy says how unhealthy Machines are repaired. Without one, a person is called.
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
              description: spec says which Machines are repaired and how.
              type: object
              properties:
                mode:
                  description: "mode says whether Machines are repaired. Observe: a Repair is created for each case and says what would be done, but no Machine is touched. Act: Machines are repaired. Defaults to Observe."
                  type: string
                  enum:
                    - Observe
                    - Act
                selector:
                  description: selector selects the Machines that the policy applies to, by their labels. If it is empty, the policy applies to all Machines of the namespace.
                  type: object
                  properties:
                    matchLabels:
                      description: matchLabels maps the keys of labels to the values that they must have.
                      type: object
                      additionalProperties:
                        type: string
                        maxLength: 63
                      maxProperties: 16
                    matchExpressions:
                      description: matchExpressions lists further requirements on labels. An object must meet all of them.
                      type: array
                      items:
                        description: SelectorRequirement describes a requirement that one label of an object must meet.
                        type: object
                        properties:
                          key:
                            description: key is the key of the label.
                            type: string
                            minLength: 1
                            maxLength: 317
                          operator:
                            description: operator says how the label is compared with values. Exists and DoesNotExist only check whether the label is there.
                            type: string
                            enum:
                              - In
                              - NotIn
                              - Exists
                              - DoesNotExist
                          values:
                            description: values lists the values that the label is compared with. In requires one of them, and NotIn none of them. It must be empty for Exists and DoesNotExist.
                            type: array
                            items:
                              type: string
                              maxLength: 63
                            maxItems: 32
                            x-kubernetes-list-type: atomic
                        required:
                          - key
                          - operator
                        x-kubernetes-validations:
                          - rule: "self.operator in ['In', 'NotIn'] ? has(self.values) && size(self.values) > 0 : !has(self.values) || size(self.values) == 0"
                            message: values must be given for In and NotIn, and must not be given for Exists and DoesNotExist
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                priority:
                  description: "priority decides whose rules are used if several policies select the same Machine: those of the highest number, then of a policy in the mode Act, then of the oldest policy. Defaults to 0."
                  type: integer
                  format: int64
                  minimum: -1000
                  maximum: 1000
                rules:
                  description: rules lists the rules of the policy. The first rule that matches a Machine is used.
                  type: array
                  items:
                    description: RepairRule says by which symptoms a Machine is unhealthy, and how it is repaired.
                    type: object
                    properties:
                      name:
                        description: name is the name of the rule. Repairs and metrics refer to it.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      when:
                        description: when lists the symptoms that the Machine must have. All of them must apply.
                        type: array
                        items:
                          description: RepairTrigger describes a symptom that a Machine must have for some time.
                          type: object
                          properties:
                            type:
                              description: type is the type of a symptom in status.signs of the Machine, for example NodeReady or KernelDeadlock. AnySign stands for every symptom, and is meant for a last rule that calls a person.
                              type: string
                              minLength: 1
                              maxLength: 316
                              pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$"
                            status:
                              description: "status is the status that the symptom must have: True, False or Unknown. If it is not set, any status counts."
                              type: string
                              enum:
                                - Unknown
                                - "True"
                                - "False"
                            forSeconds:
                              description: forSeconds is the number of seconds that the Machine must have had the symptom, in that status if one is set. Defaults to 300.
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 86400
                          required:
                            - type
                        minItems: 1
                        maxItems: 8
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - type
                      workflow:
                        description: workflow lists the repair steps. They are tried in this order until the Machine is healthy. After the last one a person is called.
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
                        minItems: 1
                        maxItems: 16
                        x-kubernetes-list-type: atomic
                    required:
                      - name
                      - when
                      - workflow
                  minItems: 1
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                alerts:
                  description: alerts lists queries for firing alerts that are symptoms of Machines.
                  type: array
                  items:
                    description: AlertSource describes a query for firing alerts. Each of them is a symptom of the Machine that it names. The type of the symptom is the name of the alert.
                    type: object
                    properties:
                      name:
                        description: name is the name of the alert source. A series without the label alertname gives a symptom of this type.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      sourceRef:
                        description: sourceRef refers to the MetricSource that is queried, in the same namespace.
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
                      query:
                        description: "query is the query in the language of the source (PromQL). It is sent every 30 seconds, and at most 1000 alerts are used, first those that are symptoms already. Defaults to ALERTS{alertstate=\"firing\"} for all series that have the label machineLabel."
                        type: string
                        maxLength: 4096
                      machineLabel:
                        description: machineLabel names the label that contains the name of the Machine or of its Node. Defaults to machine.
                        type: string
                        maxLength: 63
                        pattern: "^([a-zA-Z_][a-zA-Z0-9_]*)?$"
                    required:
                      - name
                      - sourceRef
                  maxItems: 4
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                maxUnhealthy:
                  description: "maxUnhealthy limits how many of the selected Machines of a Cluster may be unhealthy: a readiness gate is not True, or they have all symptoms of a rule of this policy. If there are more, no further repair begins. Machines of a suspected group, and those that a person attends to, don't count. It is a number, or a percentage of the selected Machines, rounded down but at least 1. Defaults to 20%."
                  x-kubernetes-int-or-string: true
                  anyOf:
                    - type: integer
                    - type: string
                  minimum: 0
                  maximum: 100000
                  maxLength: 4
                  pattern: "^(100|[1-9]?[0-9])%$"
                limits:
                  description: limits sets how much is repaired at the same time.
                  type: object
                  properties:
                    active:
                      description: "active limits how many of the selected Machines may be repaired at the same time. It is a number, or a percentage of them, rounded down but at least 1. Defaults to 5%."
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      minimum: 0
                      maximum: 100000
                      maxLength: 4
                      pattern: "^(100|[1-9]?[0-9])%$"
                    intervalSeconds:
                      description: intervalSeconds is the minimum number of seconds between two repairs of the same Machine. Defaults to 3600.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 604800
                    tries:
                      description: tries is the number of repairs of the same Machine within 24 hours after which a person is called instead. Defaults to 3.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 100
                    quarantined:
                      description: "quarantined limits how many Hosts of the namespace may be quarantined by the step Replace. It is a number, or a percentage of the Hosts, rounded down but at least 1. Defaults to 5%."
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      minimum: 0
                      maximum: 100000
                      maxLength: 4
                      pattern: "^(100|[1-9]?[0-9])%$"
              required:
                - rules
            status:
              description: status is the observed state of the RepairPolicy. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                machines:
                  description: machines is the number of Machines that the policy selects.
                  type: integer
                  format: int64
                  minimum: 0
                unhealthy:
                  description: unhealthy is the number of selected Machines that maxUnhealthy counts.
                  type: integer
                  format: int64
                  minimum: 0
                active:
                  description: active is the number of Machines that are being repaired.
                  type: integer
                  format: int64
                  minimum: 0
                needsHuman:
                  description: needsHuman is the number of Repairs that wait for a person.
                  type: integer
                  format: int64
                  minimum: 0
                conditions:
                  description: "conditions lists the conditions of the RepairPolicy: Ready, Reconciling and Stalled. Stalled says which MetricSource of alerts is missing or does not answer. The message of Ready says which alerts are ignored, for example because no Machine has the name in their label."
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
