# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: machinesets.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: MachineSet
    listKind: MachineSetList
    plural: machinesets
    singular: machineset
    shortNames:
      - ems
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
          description: The Cluster that the Machines join.
        - name: Desired
          type: integer
          jsonPath: ".spec.replicas"
          description: The number of Machines that the set should have.
        - name: Current
          type: integer
          jsonPath: ".status.replicas"
          description: The number of Machines that the set has.
        - name: Ready
          type: integer
          jsonPath: ".status.readyReplicas"
          description: The number of Machines that are Ready.
        - name: Available
          type: integer
          jsonPath: ".status.availableReplicas"
          description: The number of Machines that have been Ready for at least minReadySeconds.
        - name: Up-to-date
          type: integer
          jsonPath: ".status.upToDateReplicas"
          description: The number of Machines that have the revision of the current template.
        - name: Rollout
          type: string
          jsonPath: ".status.rollout.phase"
          description: The phase of the rollout.
        - name: Step
          type: string
          jsonPath: ".status.rollout.step"
          description: The current step of the rollout.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the MachineSet was created.
        - name: Message
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Reconciling\")].message"
          description: What the set is working on, or waiting for.
        - name: Revision
          type: string
          jsonPath: ".status.updateRevision"
          description: The revision of the current template.
          priority: 1
        - name: Old revision
          type: string
          jsonPath: ".status.currentRevision"
          description: The revision of the last complete rollout.
          priority: 1
        - name: Rejected
          type: string
          jsonPath: ".status.rejectedRevisions[*].revision"
          description: The revisions that were rejected.
          priority: 1
        - name: Blocked by
          type: string
          jsonPath: ".status.rollout.blockedBy.message"
          description: What the rollout is waiting for.
          priority: 1
      subresources:
        status: {}
        scale:
          specReplicasPath: ".spec.replicas"
          statusReplicasPath: ".status.replicas"
          labelSelectorPath: ".status.selector"
      schema:
        openAPIV3Schema:
          description: MachineSet keeps a number of identical Machines in a cluster. A change of the template is applied to them step by step, and is rolled back automatically if it fails.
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
              description: spec is the desired state of the MachineSet.
              type: object
              properties:
                clusterName:
                  description: "clusterName names the Cluster that the Machines join, in the same namespace. It can't be changed."
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "clusterName can't change: create another MachineSet"
                replicas:
                  description: replicas is the number of Machines that the set should have. If it is left out, the set keeps the number that it has, and endstate writes that number here. A new set has 1.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 100000
                selector:
                  description: "selector selects the Machines that belong to the set. It must match the labels of the template. It can't be changed."
                  type: object
                  properties:
                    matchLabels:
                      description: matchLabels maps label keys to the values that a Machine must have to be selected. At least one label is required.
                      type: object
                      additionalProperties:
                        type: string
                        maxLength: 63
                      maxProperties: 16
                  required:
                    - matchLabels
                  x-kubernetes-validations:
                    - rule: size(self.matchLabels) > 0
                      message: "matchLabels must name at least one label: an empty selector would take every Machine"
                    - rule: self == oldSelf
                      message: "selector can't change: create another MachineSet"
                template:
                  description: template describes the Machines of the set. A change of its packages, readiness gates or NoExecute taints creates a new revision and starts a rollout. Other changes are made in place, on all Machines at once.
                  type: object
                  properties:
                    metadata:
                      description: metadata holds the labels and annotations of the Machines.
                      type: object
                      properties:
                        labels:
                          description: labels holds the labels of the Machines. They must include all labels of spec.selector.matchLabels.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                            pattern: "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$"
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: "self.all(k, !k.startsWith('endstate.dev/'))"
                              message: "labels endstate.dev/... are endstate's own; choose another key"
                            - rule: "self.all(k, size(k) <= 317 && k.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))"
                              message: "a label's key is a name of at most 63 letters, digits, '-', '_', '.', perhaps behind a DNS name and '/': example.com/team"
                        annotations:
                          description: annotations holds the annotations of the Machines.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 4096
                          maxProperties: 32
                    spec:
                      description: spec is the desired state of the Machines.
                      type: object
                      properties:
                        packages:
                          description: packages lists the packages that are installed on the host, in the order of installation.
                          type: array
                          items:
                            description: TemplateSlot is a named place for one package on the hosts of a set.
                            type: object
                            properties:
                              name:
                                description: name is the name of the slot and the key of the list. It stays the same when the package is upgraded.
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              versionRef:
                                description: versionRef refers to the MachinePackageVersion that is installed in the slot.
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
                              fromChannel:
                                description: "fromChannel says that the slot has the version that the Cluster's ReleaseChannel gives for a package of this name. Defaults to false."
                                type: boolean
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "has(self.versionRef) != (has(self.fromChannel) && self.fromChannel)"
                                message: "give either versionRef or `fromChannel: true`"
                          maxItems: 32
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        readinessGates:
                          description: readinessGates lists conditions that must be True before the Node is opened for pods. They are required in addition to a Ready Node, Ready packages and the readiness gates of the package versions.
                          type: array
                          items:
                            description: ReadinessGate names a condition that must be True before pods are scheduled on a machine.
                            type: object
                            properties:
                              conditionType:
                                description: "conditionType is the type of the condition. The condition can come from the Node, from the agent's report, from a ConfigMap with the label endstate.dev/condition-for, or from pods of a DaemonSet with the label endstate.dev/readiness-gate."
                                type: string
                                minLength: 1
                                maxLength: 316
                                pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$"
                            required:
                              - conditionType
                          maxItems: 32
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - conditionType
                        taints:
                          description: "taints lists the taints that endstate sets on the Machine's Node and keeps there. Taints that others set on the Node are not changed."
                          type: array
                          items:
                            description: NodeTaint describes a taint of a Node.
                            type: object
                            properties:
                              key:
                                description: key is the key of the taint. Keys that begin with endstate.dev/ are reserved.
                                type: string
                                minLength: 1
                                maxLength: 317
                                pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"
                              value:
                                description: value is the value of the taint.
                                type: string
                                maxLength: 63
                                pattern: "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$"
                              effect:
                                description: "effect says what happens to pods that don't tolerate the taint."
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                            required:
                              - key
                              - effect
                            x-kubernetes-validations:
                              - rule: "!self.key.startsWith('endstate.dev/')"
                                message: "taints endstate.dev/... are endstate's own; choose another key"
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                            - rule: "self.all(t, self.exists_one(o, o.key == t.key && o.effect == t.effect))"
                              message: "two taints have the same key and effect: keep one of them, as Kubernetes does"
                        labels:
                          description: "labels holds the labels that endstate sets on the Machine's Node and keeps there. Other labels of the Node are not changed."
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                            pattern: "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$"
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: "self.all(k, !k.startsWith('endstate.dev/'))"
                              message: "labels endstate.dev/... are endstate's own; choose another key"
                            - rule: "self.all(k, size(k) <= 317 && k.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))"
                              message: "a label's key is a name of at most 63 letters, digits, '-', '_', '.', perhaps behind a DNS name and '/': example.com/team"
                        deletion:
                          description: deletion sets the time limits for draining the Node and for deleting the Machine.
                          type: object
                          properties:
                            nodeDrainTimeoutSeconds:
                              description: "nodeDrainTimeoutSeconds limits how many seconds the drain before an update or a deletion may take. After that, the operation goes on waiting and an alert fires, unless onDrainTimeout of the Machine or of its set's rollout says otherwise. Defaults to 600."
                              type: integer
                              format: int64
                              minimum: 1
                              maximum: 604800
                            nodeDeletionTimeoutSeconds:
                              description: nodeDeletionTimeoutSeconds limits how many seconds a deletion waits, after the drain, until the host has removed what was installed and the Node is deleted. After that the Machine is deleted anyway, and a Host that has not confirmed the removal is marked Failed. Defaults to 300.
                              type: integer
                              format: int64
                              minimum: 1
                              maximum: 86400
                            nodeVolumeDetachTimeoutSeconds:
                              description: nodeVolumeDetachTimeoutSeconds limits how many seconds a deletion waits, after the drain, until all volumes are detached from the Node. After that the deletion continues. Defaults to 300.
                              type: integer
                              format: int64
                              minimum: 1
                              maximum: 86400
                        hostSelector:
                          description: "hostSelector selects the Hosts that a Machine may claim by their labels. The keys endstate.dev/idc and endstate.dev/rack stand for a Host's spec.hardware.idc and rack. It applies only to new claims: a Machine keeps the Host that it has. When it is left out, any free Host of the namespace may be claimed."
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
                  required:
                    - metadata
                    - spec
                rollout:
                  description: rollout says how a change of the template is applied to the Machines.
                  type: object
                  properties:
                    type:
                      description: "type says how a Machine gets a new revision. InPlace: its packages are changed on the running host. Recreate: it is deleted, and another Machine is created. InPlace never falls back to Recreate. Defaults to InPlace."
                      type: string
                      enum:
                        - InPlace
                        - Recreate
                    maxUnavailable:
                      description: "maxUnavailable limits how many Machines may be unavailable at the same time, whatever the cause. It is a number, or a percentage of spec.replicas, rounded down but at least 1. It can be 0 only if maxSurge is not 0. Defaults to 10%."
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      minimum: 0
                      maximum: 100000
                      maxLength: 4
                      pattern: "^(100|[1-9]?[0-9])%$"
                    maxSurge:
                      description: maxSurge limits how many Machines a rollout of type Recreate may have in addition to spec.replicas. It is a number, or a percentage of spec.replicas, rounded up. Defaults to 0.
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      minimum: 0
                      maximum: 100000
                      maxLength: 4
                      pattern: "^(100|[1-9]?[0-9])%$"
                    pick:
                      description: "pick says which Machines are updated first. Spread: Machines of different failure domains in turn. Random: a random order. ByAnnotation: the order of the annotation endstate.dev/update-order, the lowest number first. Defaults to Spread."
                      type: string
                      enum:
                        - Spread
                        - Random
                        - ByAnnotation
                    minReadySeconds:
                      description: minReadySeconds is the number of seconds that a Machine must be Ready before it counts as available. Defaults to 0.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 86400
                    progressDeadlineSeconds:
                      description: progressDeadlineSeconds is the number of seconds without progress after which the MachineSet is marked Stalled. The rollout still continues, but if the API server refuses its changes for that long, the revision is rejected. Time in which it is paused or a budget blocks it does not count. Defaults to 3600.
                      type: integer
                      format: int64
                      minimum: 60
                      maximum: 2592000
                    after:
                      description: after refers to another MachineSet whose rollout must be complete before this one starts. Packages that both sets have must have the same version there. If it is not set, the rollout starts at once.
                      type: object
                      properties:
                        kind:
                          description: kind is the kind of the other object. It must be MachineSet.
                          type: string
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: "self == 'MachineSet'"
                              message: kind must be MachineSet
                        name:
                          description: name is the name of the other MachineSet, in the same namespace.
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                      required:
                        - kind
                        - name
                    partition:
                      description: "partition is the number of Machines that keep the old revision. If it is raised, Machines go back to the old revision. It can't be used together with steps. Defaults to 0."
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 100000
                    steps:
                      description: steps lists the steps of the rollout, in order. After the last step all other Machines are updated. maxUnavailable and the change budgets apply in any case. Without a partition, it defaults to the step canary, in which one Machine is updated and serves for 30 seconds, and the step all.
                      type: array
                      items:
                        description: RolloutStep is one step of a rollout.
                        type: object
                        properties:
                          name:
                            description: name is the name of the step. It is shown in the status, and the annotation endstate.dev/promote refers to it.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          updated:
                            description: "updated is the number of Machines that have the new revision at the end of the step. It is a number, or a percentage of spec.replicas, rounded up. A percentage below 100% is at least one Machine and at most all but one. It must not be lower than in the step before."
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            minimum: 1
                            maximum: 100000
                            maxLength: 4
                            pattern: "^(100|[1-9][0-9]?)%$"
                          maxFailed:
                            description: maxFailed limits how many Machines may fail to get the new revision, since the beginning of the rollout. It is a number, or a percentage of the Machines that the step updates, rounded down. If more fail, the revision is rejected. Defaults to 0.
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            minimum: 0
                            maximum: 100000
                            maxLength: 4
                            pattern: "^(100|[1-9]?[0-9])%$"
                          pause:
                            description: pause is a wait that begins when the Machines of the step are available. If it is not set, there is no wait.
                            type: object
                            properties:
                              type:
                                description: "type says what ends the pause. Duration: the time in the field seconds. Promotion: the annotation endstate.dev/promote on the MachineSet, with the value <revision>/<step>."
                                type: string
                                enum:
                                  - Duration
                                  - Promotion
                              seconds:
                                description: seconds is the length of a pause of type Duration, in seconds. It is required for that type, and not allowed for type Promotion.
                                type: integer
                                format: int64
                                minimum: 1
                                maximum: 2592000
                              timeoutSeconds:
                                description: timeoutSeconds limits how many seconds a pause of type Promotion waits. If the step is not promoted in that time, the revision is rejected. Defaults to 86400.
                                type: integer
                                format: int64
                                minimum: 1
                                maximum: 2592000
                            required:
                              - type
                            x-kubernetes-validations:
                              - rule: "self.type == 'Duration' ? has(self.seconds) && !has(self.timeoutSeconds) : !has(self.seconds)"
                                message: a Duration needs seconds and takes no timeoutSeconds; a Promotion takes no seconds
                          analysis:
                            description: analysis says what must be healthy before the next step. If it is not set, the Machines only have to be available.
                            type: object
                            properties:
                              health:
                                description: health limits how many of the updated Machines may become unhealthy. It is checked from the beginning of the step.
                                type: object
                                properties:
                                  maxUnhealthy:
                                    description: maxUnhealthy limits how many Machines may become unavailable after they were available with the new revision. It is a number, or a percentage of the updated Machines, rounded down. If there are more, the revision is rejected. If it is not set, there is no limit.
                                    x-kubernetes-int-or-string: true
                                    anyOf:
                                      - type: integer
                                      - type: string
                                    minimum: 0
                                    maximum: 100000
                                    maxLength: 4
                                    pattern: "^(100|[1-9]?[0-9])%$"
                                  maxRestarts:
                                    description: maxRestarts limits how often the hosts of all updated Machines together may reboot unexpectedly. If there are more reboots, the revision is rejected. If it is not set, there is no limit.
                                    type: integer
                                    format: int64
                                    minimum: 0
                                    maximum: 100000
                              checks:
                                description: checks lists queries to metric sources. They start when the Machines of the step are available and its pause is over.
                                type: array
                                items:
                                  description: MetricCheck describes a query that is sent to a MetricSource repeatedly, and which answers are good.
                                  type: object
                                  properties:
                                    name:
                                      description: name is the name of the check. It identifies the check in the status.
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                    sourceRef:
                                      description: sourceRef refers to the MetricSource that is queried. It must be in the namespace of the MachineSet or, for a ChangeBudget, of the Cluster. For a ReleaseChannel it is looked for in endstate-system, and then in the namespace of each Cluster.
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
                                      description: "query is the query in the language of the source (PromQL). The answer must be exactly one number. The variables $(namespace), $(cluster), $(set), $(revision) and $(step) are replaced; a ChangeBudget and a ReleaseChannel know only the first two."
                                      type: string
                                      minLength: 1
                                      maxLength: 4096
                                    operator:
                                      description: operator says how the answer must compare with threshold to be good, e.g. LessOrEqual if it must not exceed threshold.
                                      type: string
                                      enum:
                                        - GreaterOrEqual
                                        - Greater
                                        - LessOrEqual
                                        - Less
                                    threshold:
                                      description: threshold is the decimal number, written as a string, that the answer is compared with.
                                      type: string
                                      minLength: 1
                                      maxLength: 32
                                      pattern: "^-?[0-9]+(\\.[0-9]+)?$"
                                    failureThreshold:
                                      description: failureThreshold is a second decimal number, written as a string. An answer that misses threshold but not failureThreshold is inconclusive instead of bad. When it is left out, every answer that misses threshold is bad.
                                      type: string
                                      maxLength: 32
                                      pattern: "^-?[0-9]+(\\.[0-9]+)?$"
                                    intervalSeconds:
                                      description: intervalSeconds is the time between two queries in seconds. Defaults to 60.
                                      type: integer
                                      format: int64
                                      minimum: 5
                                      maximum: 86400
                                    count:
                                      description: count is the number of good answers after which the check has passed. In a ChangeBudget one good answer is enough. Defaults to 5.
                                      type: integer
                                      format: int64
                                      minimum: 1
                                      maximum: 1000
                                    failureLimit:
                                      description: failureLimit is the number of bad answers that are tolerated. One more makes the check fail. Defaults to 0.
                                      type: integer
                                      format: int64
                                      minimum: 0
                                      maximum: 1000
                                    inconclusiveLimit:
                                      description: inconclusiveLimit is the number of inconclusive answers that are tolerated. One more makes the check inconclusive, which pauses a rollout until a person decides. Defaults to 3.
                                      type: integer
                                      format: int64
                                      minimum: 0
                                      maximum: 1000
                                    errorLimit:
                                      description: errorLimit is the number of consecutive errors that are tolerated, e.g. queries without a reply. One more makes the check inconclusive, which pauses a rollout until a person decides. Defaults to 4.
                                      type: integer
                                      format: int64
                                      minimum: 0
                                      maximum: 1000
                                    onNoData:
                                      description: onNoData says how an empty answer or NaN counts. Pause counts it as inconclusive, Fail as bad, and Ignore as good. Defaults to Pause.
                                      type: string
                                      enum:
                                        - Pause
                                        - Fail
                                        - Ignore
                                  required:
                                    - name
                                    - sourceRef
                                    - query
                                    - operator
                                    - threshold
                                maxItems: 16
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - name
                              probes:
                                description: probes lists Jobs that must succeed. They start when the Machines of the step are available and its pause is over.
                                type: array
                                items:
                                  description: JobProbe is a Job that must succeed before the next step.
                                  type: object
                                  properties:
                                    name:
                                      description: name is the name of the probe. It is shown in the status.
                                      type: string
                                      minLength: 1
                                      maxLength: 63
                                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                    jobTemplate:
                                      description: jobTemplate is the template of the Job (a JobTemplateSpec of batch/v1). The Job runs in the cluster of the Machines, in the namespace that has the same name as that of the MachineSet.
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      maxProperties: 16
                                    timeoutSeconds:
                                      description: timeoutSeconds limits how many seconds the Job may take. If it is not complete by then, the revision is rejected. If none of its pods has run, the rollout pauses instead. Defaults to 300.
                                      type: integer
                                      format: int64
                                      minimum: 1
                                      maximum: 86400
                                  required:
                                    - name
                                    - jobTemplate
                                maxItems: 8
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - name
                        required:
                          - name
                          - updated
                      maxItems: 20
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      x-kubernetes-validations:
                        - rule: self.map(s, type(s.updated) == int, int(s.updated)).isSorted()
                          message: "steps must rise: each step's updated count must be at least that of the step before"
                        - rule: "self.map(s, type(s.updated) == string && s.updated.endsWith('%'), int(s.updated.substring(0, size(s.updated) - 1))).isSorted()"
                          message: "steps must rise: each step's updated share must be at least that of the step before"
                    machineTimeoutSeconds:
                      description: machineTimeoutSeconds limits how many seconds the creation or update of one Machine may take. The time limit of a drain is added to it. After that the operation has failed. Defaults to 1800.
                      type: integer
                      format: int64
                      minimum: 30
                      maximum: 604800
                    onDrainTimeout:
                      description: "onDrainTimeout says what an update, a rollback or a deletion does if pods are left after nodeDrainTimeoutSeconds. Hold: it waits for them, no further Machine is updated, and the set is Stalled. Continue: it goes on under these pods, even if a PodDisruptionBudget protects them. Force: as Continue, and a deletion also lets the pods of an unreachable host start elsewhere, although they may still run there. Defaults to Hold."
                      type: string
                      enum:
                        - Continue
                        - Hold
                        - Force
                    onFailure:
                      description: onFailure says what happens when a revision is rejected. By default all Machines go back to the old revision.
                      type: object
                      properties:
                        action:
                          description: "action says what happens to the updated Machines. Rollback: they go back to the old revision. Pause: they stay as they are until a person decides. Defaults to Rollback."
                          type: string
                          enum:
                            - Rollback
                            - Pause
                        maxMachines:
                          description: maxMachines limits how many Machines an automatic rollback may change. It is a number, or a percentage of spec.replicas, rounded up. If more would change, the rollout pauses until a person decides. If it is not set, there is no limit.
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          minimum: 0
                          maximum: 100000
                          maxLength: 4
                          pattern: "^(100|[1-9]?[0-9])%$"
                  x-kubernetes-validations:
                    - rule: "!has(self.partition) || self.partition == 0 || !has(self.steps) || size(self.steps) == 0"
                      message: "partition and steps exclude each other: take out one of them"
                    - rule: "!has(self.maxUnavailable) || !(self.maxUnavailable == 0 || self.maxUnavailable == '0%') || (has(self.maxSurge) && !(self.maxSurge == 0 || self.maxSurge == '0%'))"
                      message: "maxUnavailable and maxSurge can't both be 0: no machine could ever be updated"
                    - rule: "!has(self.maxSurge) || self.maxSurge == 0 || self.maxSurge == '0%' || (has(self.type) && self.type == 'Recreate')"
                      message: "maxSurge is for type Recreate only: an InPlace rollout makes no machines"
                validation:
                  description: validation is a Job that checks each new host, and each that comes from a repair, after the built-in check. An edit touches no Machine that is in service.
                  type: object
                  properties:
                    jobTemplate:
                      description: jobTemplate is the template of the Job (a JobTemplateSpec of batch/v1). The Job runs in the cluster of the Machines, in the namespace that has the same name as that of the MachineSet. Its pods are bound to the Node, and tolerate all taints.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      maxProperties: 16
                    timeoutSeconds:
                      description: timeoutSeconds limits how many seconds the Job may take. Defaults to 600.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 86400
                  required:
                    - jobTemplate
                revisionHistoryLimit:
                  description: revisionHistoryLimit is the number of old revisions that are kept when no Machine has them any more, to allow a rollback. Defaults to 10.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 100
                paused:
                  description: paused tells endstate not to create, update or delete Machines of the set, including those that wait for a budget or a drain. A host that is already being changed finishes. The annotation endstate.dev/paused has the same effect. Defaults to false.
                  type: boolean
              required:
                - clusterName
                - selector
                - template
              x-kubernetes-validations:
                - rule: "has(self.template.metadata.labels) && self.selector.matchLabels.all(k, k in self.template.metadata.labels && self.template.metadata.labels[k] == self.selector.matchLabels[k])"
                  message: "selector must match the template: give template.metadata.labels every label of selector.matchLabels, with the same value"
                - rule: "has(self.template.spec.packages) || !has(oldSelf.template.spec.packages) || size(oldSelf.template.spec.packages) == 0"
                  message: "template.spec.packages is left out, which would remove all packages from all hosts: write `packages: []` if you mean that"
            status:
              description: status is the observed state of the MachineSet. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                replicas:
                  description: replicas is the number of Machines that the set has, including those that are being deleted.
                  type: integer
                  format: int64
                  minimum: 0
                desiredReplicas:
                  description: desiredReplicas is the last value of spec.replicas that endstate has acted on. It applies while that field is left out.
                  type: integer
                  format: int64
                  minimum: 0
                readyReplicas:
                  description: readyReplicas is the number of Machines whose condition Ready is True.
                  type: integer
                  format: int64
                  minimum: 0
                availableReplicas:
                  description: availableReplicas is the number of Machines that have been Ready for at least minReadySeconds.
                  type: integer
                  format: int64
                  minimum: 0
                upToDateReplicas:
                  description: upToDateReplicas is the number of Machines that have reached updateRevision.
                  type: integer
                  format: int64
                  minimum: 0
                currentRevision:
                  description: currentRevision is the revision of the last complete rollout. A rollback goes back to it.
                  type: string
                  maxLength: 63
                updateRevision:
                  description: updateRevision is the revision of the current template.
                  type: string
                  maxLength: 63
                rejectedRevisions:
                  description: rejectedRevisions lists the revisions that were rejected, the newest last. At most 20 are kept.
                  type: array
                  items:
                    description: RejectedRevision is a revision that failed. It is not tried again until the annotation endstate.dev/retry names it.
                    type: object
                    properties:
                      revision:
                        description: revision is the hash that identifies the revision.
                        type: string
                        minLength: 1
                        maxLength: 63
                      step:
                        description: step names the step of the rollout in which the revision was rejected.
                        type: string
                        maxLength: 63
                      reason:
                        description: reason is the cause as one CamelCase word. docs/runbook has a page for each reason.
                        type: string
                        maxLength: 128
                      message:
                        description: message is a human-readable explanation of the cause, for example which Machine and which package failed.
                        type: string
                        maxLength: 1024
                      time:
                        description: time is the time when the revision was rejected.
                        type: string
                        format: date-time
                    required:
                      - revision
                  maxItems: 20
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - revision
                rollout:
                  description: rollout is the state of the rollout that is in progress, or of the last one.
                  type: object
                  properties:
                    revision:
                      description: revision is the revision that the rollout brings the Machines to.
                      type: string
                      minLength: 1
                      maxLength: 63
                    phase:
                      description: "phase is the phase of the rollout: Progressing, Paused (message says what it waits for), RollingBack, RolledBack (all Machines have the old revision again) or Complete."
                      type: string
                      enum:
                        - Progressing
                        - Paused
                        - RollingBack
                        - RolledBack
                        - Complete
                    step:
                      description: step names the current step. It is empty before the first step and after the last one.
                      type: string
                      maxLength: 63
                    stepsHash:
                      description: stepsHash is a hash of spec.rollout.steps as they were when this status was computed. It shows whether the steps have been edited since.
                      type: string
                      maxLength: 63
                    promotedStep:
                      description: promotedStep names the last step that was promoted by the annotation endstate.dev/promote.
                      type: string
                      maxLength: 63
                    message:
                      description: message is a human-readable description of what the rollout does or waits for.
                      type: string
                      maxLength: 1024
                    startTime:
                      description: startTime is the time when the rollout began.
                      type: string
                      format: date-time
                    stepStartTime:
                      description: stepStartTime is the time when the current step began.
                      type: string
                      format: date-time
                    pauseStartTime:
                      description: pauseStartTime is the time when all Machines of the step were available and its pause began. It is not set before that.
                      type: string
                      format: date-time
                    lastProgressTime:
                      description: lastProgressTime is the time of the last progress. progressDeadlineSeconds is counted from this time.
                      type: string
                      format: date-time
                    target:
                      description: target is the number of Machines that have the new revision at the end of the current step.
                      type: integer
                      format: int64
                      minimum: 0
                    updated:
                      description: updated is the number of Machines that have the new revision and are available.
                      type: integer
                      format: int64
                      minimum: 0
                    failed:
                      description: failed is the number of Machines that failed to get the new revision.
                      type: integer
                      format: int64
                      minimum: 0
                    lost:
                      description: lost is the number of Machines whose host failed during the update. They can pause the rollout, but they do not count against the revision.
                      type: integer
                      format: int64
                      minimum: 0
                    preflight:
                      description: preflight lists the checks that must pass before the first Machine is changed.
                      type: array
                      items:
                        description: PreflightStatus is the state of one pre-flight check.
                        type: object
                        properties:
                          check:
                            description: "check names the check. ArtifactsReachable: new artifacts can be downloaded. VersionSkew: new kubelets fit the version of the API server. ClusterHealthy: the Cluster is Ready. BudgetOpen: no change budget blocks the rollout for long. DiskRoom: the hosts have enough free disk space. BootOnce: they would return from a kernel that doesn't boot."
                            type: string
                            enum:
                              - ArtifactsReachable
                              - VersionSkew
                              - ClusterHealthy
                              - BudgetOpen
                              - DiskRoom
                              - BootOnce
                          result:
                            description: result is the result of the check. Skipped means that the check is not possible, or that the annotation endstate.dev/skip-preflight of the MachineSet names it.
                            type: string
                            enum:
                              - Pending
                              - Passed
                              - Failed
                              - Skipped
                          message:
                            description: message is a human-readable explanation of the result.
                            type: string
                            maxLength: 512
                        required:
                          - check
                          - result
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - check
                    analysis:
                      description: analysis is the state of the analysis of the current step. It is not set if there is none or if it has not begun.
                      type: object
                      properties:
                        step:
                          description: step names the step that is analyzed.
                          type: string
                          minLength: 1
                          maxLength: 63
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                        startTime:
                          description: startTime is the time when the checks and probes began, after the pause of the step. It is not set before that.
                          type: string
                          format: date-time
                        unhealthy:
                          description: unhealthy counts the Machines that became unavailable after they were available with the new revision. It is counted only if the step has health limits.
                          type: integer
                          format: int64
                          minimum: 0
                        restarts:
                          description: restarts counts the unexpected reboots of the hosts of all updated Machines. It is counted only if the step has health limits.
                          type: integer
                          format: int64
                          minimum: 0
                        checks:
                          description: checks lists the state of each check.
                          type: array
                          items:
                            description: CheckStatus describes the current result of a MetricCheck.
                            type: object
                            properties:
                              name:
                                description: name is the name of the check.
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              result:
                                description: result is the current result of the check. Inconclusive means that too many answers were unclear or missing, and that a person must decide.
                                type: string
                                enum:
                                  - Running
                                  - Passed
                                  - Failed
                                  - Inconclusive
                              value:
                                description: value is the last answer as a decimal number. It is empty when there is no answer yet or when the answer was not a number.
                                type: string
                                maxLength: 64
                              message:
                                description: message is a human-readable explanation of the last answer.
                                type: string
                                maxLength: 512
                              good:
                                description: good is the number of good answers.
                                type: integer
                                format: int64
                                minimum: 0
                              bad:
                                description: bad is the number of bad answers.
                                type: integer
                                format: int64
                                minimum: 0
                              inconclusive:
                                description: inconclusive is the number of inconclusive answers.
                                type: integer
                                format: int64
                                minimum: 0
                              errors:
                                description: errors is the number of consecutive errors.
                                type: integer
                                format: int64
                                minimum: 0
                              time:
                                description: time is the time of the last answer.
                                type: string
                                format: date-time
                            required:
                              - name
                              - result
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        probes:
                          description: probes lists the state of each probe.
                          type: array
                          items:
                            description: ProbeStatus is the state of a probe.
                            type: object
                            properties:
                              name:
                                description: name is the name of the probe.
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              job:
                                description: "job is the name of the probe's Job. The Job is in the cluster of the Machines, in the namespace that has the same name as that of the MachineSet."
                                type: string
                                maxLength: 63
                              jobUID:
                                description: jobUID is the UID of the Job. It is empty until the Job has been seen.
                                type: string
                                maxLength: 64
                              waiting:
                                description: "waiting says whether the probe waits for the first pod of the Job to run. The message has the cause. While it is true, the end of the Job says nothing about the revision, and the probe doesn't fail."
                                type: boolean
                              result:
                                description: "result is the result of the probe: Running (not decided yet), Passed or Failed."
                                type: string
                                enum:
                                  - Running
                                  - Passed
                                  - Failed
                              message:
                                description: message is a human-readable explanation of the result.
                                type: string
                                maxLength: 512
                              startTime:
                                description: startTime is the time when endstate created the Job.
                                type: string
                                format: date-time
                              endTime:
                                description: endTime is the time when the probe passed or failed. It is not set before that.
                                type: string
                                format: date-time
                              attempts:
                                description: attempts counts how often the Job was created. If it is deleted before it ends, it is created once more.
                                type: integer
                                format: int64
                                minimum: 0
                            required:
                              - name
                              - result
                          maxItems: 8
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                      required:
                        - step
                    blockedBy:
                      description: blockedBy says what the rollout is waiting for, for example a ChangeBudget. It is not set if nothing blocks it.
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
                    abortedInPause:
                      description: abortedInPause says that the rollout was aborted while the set was paused, so its Machines go back in spite of the pause. It is not set once they are back or the set is resumed.
                      type: boolean
                  required:
                    - revision
                    - phase
                handled:
                  description: handled holds the last values of one-time annotations that were carried out. The same value is not carried out again, even if a tool restores the annotation. To repeat a request, append @ and any text to its value.
                  type: object
                  properties:
                    promote:
                      description: promote is the last value of the annotation endstate.dev/promote that was carried out.
                      type: string
                      maxLength: 253
                    reject:
                      description: reject is the last value of the annotation endstate.dev/reject that was carried out.
                      type: string
                      maxLength: 253
                    retry:
                      description: retry is the last value of the annotation endstate.dev/retry that was carried out.
                      type: string
                      maxLength: 253
                timeoutsHash:
                  description: timeoutsHash is a hash of the time limits that all Machines of the set have been given. It shows whether they have been edited since.
                  type: string
                  maxLength: 63
                nextOrdinal:
                  description: nextOrdinal is the number from which the name of the next Machine is made. It only rises, so that no name is used twice.
                  type: integer
                  format: int64
                  minimum: 0
                selector:
                  description: selector is spec.selector in text form. The scale subresource uses it.
                  type: string
                  maxLength: 4096
                channel:
                  description: channel describes the packages that say fromChannel. It is not set if there are none.
                  type: object
                  properties:
                    packages:
                      description: packages lists the versions that stand for fromChannel in updateRevision.
                      type: array
                      items:
                        description: PackageSlot is a named place for one package on a host.
                        type: object
                        properties:
                          name:
                            description: name is the name of the slot and the key of the list. It stays the same when the package is upgraded; an upgrade changes versionRef.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          versionRef:
                            description: versionRef refers to the MachinePackageVersion that is installed in the slot.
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
                        required:
                          - name
                          - versionRef
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    currentPackages:
                      description: currentPackages lists the versions that currentRevision has in these slots.
                      type: array
                      items:
                        description: PackageSlot is a named place for one package on a host.
                        type: object
                        properties:
                          name:
                            description: name is the name of the slot and the key of the list. It stays the same when the package is upgraded; an upgrade changes versionRef.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          versionRef:
                            description: versionRef refers to the MachinePackageVersion that is installed in the slot.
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
                        required:
                          - name
                          - versionRef
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    reached:
                      description: reached says whether the rollout of the versions in packages has ended.
                      type: boolean
                    reachedTime:
                      description: reachedTime is the time at which it ended.
                      type: string
                      format: date-time
                    serving:
                      description: serving is the number of Machines that run these versions and take pods, once they are reached.
                      type: integer
                      format: int64
                      minimum: 0
                    behind:
                      description: behind names the Machines whose hosts still have other versions, once these are reached.
                      type: string
                      maxLength: 512
                    health:
                      description: health says whether more than a tenth of the Machines have become unhealthy with these versions.
                      type: object
                      properties:
                        problem:
                          description: problem says what is wrong. It is empty while nothing is wrong.
                          type: string
                          maxLength: 512
                        since:
                          description: since is the time at which the problem began, or at which the last one ended.
                          type: string
                          format: date-time
                history:
                  description: history lists the last 20 changes of the template, the newest last.
                  type: array
                  items:
                    description: ChangeRecord records one change of the template and its rollout.
                    type: object
                    properties:
                      revision:
                        description: revision is the revision that the change led to.
                        type: string
                        minLength: 1
                        maxLength: 63
                      from:
                        description: from is the revision that the set had before the change.
                        type: string
                        maxLength: 63
                      fieldManager:
                        description: fieldManager names the client that edited the template, as metadata.managedFields has it. It is empty if it is not known.
                        type: string
                        maxLength: 128
                      requestTime:
                        description: requestTime is the time of that edit, as metadata.managedFields has it. It is not set if it is not known.
                        type: string
                        format: date-time
                      change:
                        description: "change describes for people what was changed, for example <slot>: <old version> -> <new version>."
                        type: string
                        maxLength: 1024
                      startTime:
                        description: startTime is the time when the rollout began.
                        type: string
                        format: date-time
                      endTime:
                        description: endTime is the time when the rollout ended. It is not set while the rollout is in progress.
                        type: string
                        format: date-time
                      result:
                        description: result is the result of the rollout. Rejected becomes RolledBack when all Machines have the old revision again. It is not set while the rollout is in progress.
                        type: string
                        enum:
                          - Complete
                          - RolledBack
                          - Rejected
                          - Superseded
                      message:
                        description: message is a human-readable explanation of the result.
                        type: string
                        maxLength: 1024
                      permits:
                        description: permits counts the Machines that the change budgets allowed to be changed for this rollout.
                        type: integer
                        format: int64
                        minimum: 0
                      skippedPreflight:
                        description: skippedPreflight lists the pre-flight checks that were skipped because the annotation endstate.dev/skip-preflight named them.
                        type: array
                        items:
                          type: string
                          enum:
                            - ArtifactsReachable
                            - VersionSkew
                            - ClusterHealthy
                            - BudgetOpen
                            - DiskRoom
                            - BootOnce
                        maxItems: 8
                        x-kubernetes-list-type: set
                      steps:
                        description: steps lists the steps of the rollout with their results. Those of old changes are removed if the history gets too large.
                        type: array
                        items:
                          description: StepRecord records one step of a past rollout.
                          type: object
                          properties:
                            name:
                              description: name is the name of the step.
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                            updated:
                              description: updated is the number of Machines that had the new revision and were available at the end of the step.
                              type: integer
                              format: int64
                              minimum: 0
                            failed:
                              description: failed is the number of Machines that had failed to get the new revision by the end of the step.
                              type: integer
                              format: int64
                              minimum: 0
                            startTime:
                              description: startTime is the time when the step began.
                              type: string
                              format: date-time
                            endTime:
                              description: endTime is the time when the step ended.
                              type: string
                              format: date-time
                            metrics:
                              description: metrics lists the answers to the metric checks of the step.
                              type: array
                              items:
                                description: MetricRecord records the answers to a metric check.
                                type: object
                                properties:
                                  name:
                                    description: name is the name of the check.
                                    type: string
                                    minLength: 1
                                    maxLength: 63
                                    pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                  value:
                                    description: value is the last answer, as a decimal number.
                                    type: string
                                    maxLength: 64
                                  good:
                                    description: good counts the answers that were good.
                                    type: integer
                                    format: int64
                                    minimum: 0
                                  bad:
                                    description: bad counts the answers that were bad.
                                    type: integer
                                    format: int64
                                    minimum: 0
                                  inconclusive:
                                    description: inconclusive counts the answers that were neither good nor bad.
                                    type: integer
                                    format: int64
                                    minimum: 0
                                required:
                                  - name
                              maxItems: 16
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                            probes:
                              description: probes lists the results of the probes of the step, each as <name>=<result>.
                              type: array
                              items:
                                type: string
                                maxLength: 128
                              maxItems: 8
                              x-kubernetes-list-type: atomic
                          required:
                            - name
                        maxItems: 20
                        x-kubernetes-list-type: atomic
                    required:
                      - revision
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "conditions lists the conditions of the MachineSet: Ready, Reconciling, Stalled, Available, RollingOut, ScalingUp, ScalingDown and UpToDate. ReplicaFailure, Paused and Subscribed are set only while they apply."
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
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 50
              message: "a MachineSet's name begins its Machines' names and must be at most 50 characters"
