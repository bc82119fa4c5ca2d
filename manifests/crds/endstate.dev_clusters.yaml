# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusters.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: Cluster
    listKind: ClusterList
    plural: clusters
    singular: cluster
    shortNames:
      - ecl
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: ".status.phase"
          description: "Summary of the Cluster's state."
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
          description: Whether the Cluster is ready.
        - name: Version
          type: string
          jsonPath: ".status.controlPlane.version"
          description: Kubernetes version of the API server.
        - name: Machines
          type: integer
          jsonPath: ".status.machines.replicas"
          description: Number of Machines in the cluster.
        - name: Machines ready
          type: integer
          jsonPath: ".status.machines.readyReplicas"
          description: Number of Machines that are ready.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: Time since the Cluster was created.
        - name: Type
          type: string
          jsonPath: ".spec.controlPlane.type"
          description: "Who runs the control plane: Hosted, External or Machines."
          priority: 1
        - name: Class
          type: string
          jsonPath: ".status.resolved.class"
          description: ClusterClass that is in force.
          priority: 1
        - name: Package version
          type: string
          jsonPath: ".status.controlPlane.packageVersion"
          description: ClusterPackageVersion that the control plane runs.
          priority: 1
        - name: Channel
          type: string
          jsonPath: ".spec.channelRef.name"
          description: ReleaseChannel that the Cluster subscribes to.
          priority: 1
        - name: Release
          type: string
          jsonPath: ".status.channel.release.id"
          description: Release that the channel has given it last.
          priority: 1
        - name: Rejected
          type: string
          jsonPath: ".status.controlPlane.rejectedPackageVersion"
          description: ClusterPackageVersion whose rollout failed.
          priority: 1
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
          description: Reason of the condition Ready.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: "Cluster represents a workload cluster: its control plane, and the Machines that refer to it."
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
              description: spec describes the desired state of the Cluster.
              type: object
              properties:
                kubernetesVersion:
                  description: "kubernetesVersion is the version that the cluster should run, e.g. v1.37.3. Changing it upgrades the control plane and then the workers, by one minor version at most. endstate adds a version that isn't stored yet."
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: "self.matches('^v(0|[1-9][0-9]{0,3})([.](0|[1-9][0-9]{0,3})){2}(-(alpha|beta|rc)[.][0-9]{1,3})?$')"
                      message: a version of Kubernetes has a v and all three numbers, like v1.37.3
                workers:
                  description: workers lists the pools of workers. endstate makes a MachineSet for each. A pool can be removed or renamed only when it has no Machines.
                  type: array
                  items:
                    description: WorkerPool describes workers that are alike.
                    type: object
                    properties:
                      name:
                        description: name is the name of the pool.
                        type: string
                        minLength: 1
                        maxLength: 48
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      replicas:
                        description: "replicas is the number of Machines. When it is left out, an autoscaler or `kubectl scale` may scale the pool's MachineSet, which begins with one Machine."
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 100000
                      machineSetName:
                        description: "machineSetName is the name of the pool's MachineSet. Defaults to the names of the Cluster and the pool, joined by a dash."
                        type: string
                        maxLength: 50
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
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
                      labels:
                        description: labels holds further labels of the Nodes, which get their pool, zone and rack as labels anyway.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                          pattern: "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$"
                        maxProperties: 24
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
                      kubelet:
                        description: kubelet holds settings of the kubelet. An edit is rolled out, and restarts the kubelets but no pods.
                        type: object
                        properties:
                          maxPods:
                            description: maxPods is the number of pods that a node takes. Defaults to 110.
                            type: integer
                            format: int64
                            minimum: 1
                            maximum: 1024
                          podPidsLimit:
                            description: podPidsLimit limits the number of processes of a pod.
                            type: integer
                            format: int64
                            minimum: -1
                            maximum: 4194304
                          systemReserved:
                            description: systemReserved holds the resources that pods leave to the operating system.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 24
                              pattern: "^[0-9]+([.][0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$"
                            maxProperties: 4
                            x-kubernetes-validations:
                              - rule: "self.all(k, k in ['cpu', 'memory', 'ephemeral-storage', 'pid'])"
                                message: the kubelet reserves only cpu, memory, ephemeral-storage and pid
                          kubeReserved:
                            description: kubeReserved holds the resources that pods leave to the kubelet and the runtime.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 24
                              pattern: "^[0-9]+([.][0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$"
                            maxProperties: 4
                            x-kubernetes-validations:
                              - rule: "self.all(k, k in ['cpu', 'memory', 'ephemeral-storage', 'pid'])"
                                message: the kubelet reserves only cpu, memory, ephemeral-storage and pid
                          evictionHard:
                            description: evictionHard maps signals such as memory.available to the values below which pods are evicted.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 24
                              pattern: "^([0-9]+([.][0-9]+)?(k|M|G|T|Ki|Mi|Gi|Ti)?|(100|[0-9]{1,2}([.][0-9]+)?)%)$"
                            maxProperties: 8
                            x-kubernetes-validations:
                              - rule: "self.all(k, k in ['memory.available', 'nodefs.available', 'nodefs.inodesFree', 'imagefs.available', 'imagefs.inodesFree', 'pid.available'])"
                                message: the signals are memory.available, nodefs.available, nodefs.inodesFree, imagefs.available, imagefs.inodesFree and pid.available
                          imageGCHighThresholdPercent:
                            description: imageGCHighThresholdPercent is the use of the disk at which images are deleted. Defaults to 85.
                            type: integer
                            format: int64
                            minimum: 1
                            maximum: 100
                          imageGCLowThresholdPercent:
                            description: imageGCLowThresholdPercent is the use of the disk down to which images are deleted. Defaults to 80.
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 99
                          containerLogMaxSize:
                            description: "containerLogMaxSize is the size at which a container's log is rotated. Defaults to 10Mi."
                            type: string
                            maxLength: 16
                            pattern: "^[1-9][0-9]*(Ki|Mi|Gi)$"
                          containerLogMaxFiles:
                            description: containerLogMaxFiles is the number of log files of a container. Defaults to 5.
                            type: integer
                            format: int64
                            minimum: 2
                            maximum: 1000
                          registryPullQPS:
                            description: registryPullQPS limits the pulls per second; 0 is no limit. Defaults to 5.
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 10000
                          allowedUnsafeSysctls:
                            description: "allowedUnsafeSysctls lists further sysctls that pods may set, e.g. net.core.*."
                            type: array
                            items:
                              type: string
                              maxLength: 253
                              pattern: "^[a-z0-9_][-a-z0-9_./]*[*]?$"
                            maxItems: 64
                            x-kubernetes-list-type: atomic
                        x-kubernetes-validations:
                          - rule: "(has(self.imageGCLowThresholdPercent) ? self.imageGCLowThresholdPercent : 80) < (has(self.imageGCHighThresholdPercent) ? self.imageGCHighThresholdPercent : 85)"
                            message: imageGCLowThresholdPercent (80 by default) must be below imageGCHighThresholdPercent (85 by default)
                      packages:
                        description: packages lists further packages of the hosts. One with the name of a slot of the Kubernetes version, such as containerd, takes its place.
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
                        maxItems: 24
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
                      rollout:
                        description: rollout says how a change is applied to the Machines, as in a MachineSet.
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
                    required:
                      - name
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                class:
                  description: class refers to the ClusterClass that has the values of the fields that are left out. Without it, the Cluster keeps its class until a release names another. A new one gets the default class.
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
                expectedNodes:
                  description: expectedNodes is the number of nodes for which endstate chooses the resources of a Hosted control plane and, when that is new, its ranges and volumes. Defaults to the workers of the new Cluster.
                  type: integer
                  format: int64
                  minimum: 1
                  maximum: 100000
                packageVersion:
                  description: packageVersion refers to the ClusterPackageVersion that a Hosted control plane should run. Changing it starts an upgrade, and changing it back starts a rollback. Beside kubernetesVersion, it counts only while it has that version. If both are left out, the control plane and the pools follow channelRef. It is allowed for type Hosted only.
                  type: object
                  properties:
                    name:
                      description: name is the name of the ClusterPackageVersion.
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    fromChannel:
                      description: fromChannel says that the control plane runs the version that the ReleaseChannel in channelRef gives it. Defaults to false.
                      type: boolean
                  x-kubernetes-validations:
                    - rule: "has(self.name) != (has(self.fromChannel) && self.fromChannel)"
                      message: "give either name or `fromChannel: true`"
                channelRef:
                  description: channelRef refers to the ReleaseChannel that the Cluster subscribes to. Its control plane and the packages of its MachineSets follow the channel where they say fromChannel. If it is removed, they keep what they have.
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
                clusterNetwork:
                  description: "clusterNetwork describes the networks of the cluster's pods and Services. It can't be changed or removed once it is set."
                  type: object
                  properties:
                    pods:
                      description: pods holds the address ranges of pods. A Hosted control plane allocates a part of the range to each Node, or none when pods is left out.
                      type: object
                      properties:
                        cidrBlocks:
                          description: cidrBlocks lists the address ranges in CIDR notation, e.g. 10.128.0.0/14. A Hosted control plane supports one range only.
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 64
                            pattern: "^[0-9a-fA-F:.]+/[0-9]{1,3}$"
                          minItems: 1
                          maxItems: 2
                          x-kubernetes-list-type: atomic
                      required:
                        - cidrBlocks
                    services:
                      description: services holds the address ranges of Services. A Hosted control plane uses 10.96.0.0/16 when it is left out.
                      type: object
                      properties:
                        cidrBlocks:
                          description: cidrBlocks lists the address ranges in CIDR notation, e.g. 10.128.0.0/14. A Hosted control plane supports one range only.
                          type: array
                          items:
                            type: string
                            minLength: 1
                            maxLength: 64
                            pattern: "^[0-9a-fA-F:.]+/[0-9]{1,3}$"
                          minItems: 1
                          maxItems: 2
                          x-kubernetes-list-type: atomic
                      required:
                        - cidrBlocks
                    serviceDomain:
                      description: "serviceDomain is the DNS domain of Services. A Hosted control plane uses it in the API server's certificate and in the issuer of service account tokens. Defaults to cluster.local."
                      type: string
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "clusterNetwork can't change: create another Cluster"
                controlPlane:
                  description: controlPlane describes the control plane of the cluster.
                  type: object
                  properties:
                    type:
                      description: type says who runs the control plane. Hosted means that endstate runs it as pods in the meta cluster, External that it is run outside of endstate, and Machines that kubeadm runs it on the Machines of a set. It can be changed only from External to Machines, and back. Defaults to Hosted.
                      type: string
                      enum:
                        - Hosted
                        - External
                        - Machines
                      default: Hosted
                      x-kubernetes-validations:
                        - rule: "(self == 'Hosted') == (oldSelf == 'Hosted')"
                          message: "type can't change from or to Hosted: create another Cluster"
                    machineSetRef:
                      description: "machineSetRef refers to the MachineSet in the Cluster's namespace whose Machines run the control plane and etcd. It is required for type Machines, and not allowed for the others."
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
                    replicas:
                      description: replicas is the number of pods of each component except etcd. It is allowed for type Hosted only. Defaults to 3, but a control plane that has more keeps them.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 7
                    etcd:
                      description: etcd describes the etcd cluster of the control plane. It is allowed for type Hosted only. When it is left out, etcd has 3 members with a volume of 10Gi each.
                      type: object
                      properties:
                        replicas:
                          description: "replicas is the number of etcd members: 1, 3 or 5. It can be raised in a Cluster, but etcd never shrinks. Defaults to 3."
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 5
                          x-kubernetes-validations:
                            - rule: "self % 2 == 1"
                              message: "etcd needs an odd number of members: 1, 3 or 5"
                        storage:
                          description: storage describes the volumes of the etcd members.
                          type: object
                          properties:
                            storageClassName:
                              description: "storageClassName is the name of the StorageClass of the volumes. It can't be changed. Defaults to the meta cluster's default StorageClass."
                              type: string
                              maxLength: 253
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                            size:
                              description: "size is the capacity of each member's volume, e.g. 25Gi. The quota of etcd, the volume of the snapshots and the memory limits follow from it. It can't be changed. Defaults to 10Gi, or to what the flag --quota-backend-bytes needs."
                              type: string
                              maxLength: 16
                              pattern: "^[1-9][0-9]*(Mi|Gi|Ti)$"
                            deletionPolicy:
                              description: deletionPolicy says what happens to the volumes, the CAs and the signing keys when the Cluster is deleted. Retain keeps them, and a new Cluster of the same name and namespace uses them if it has the annotation endstate.dev/reuse-data. Delete deletes them. Defaults to Retain.
                              type: string
                              enum:
                                - Delete
                                - Retain
                          x-kubernetes-validations:
                            - rule: "has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)"
                              message: "storageClassName can't change: volumes don't move between classes"
                            - rule: "has(self.size) == has(oldSelf.size) && (!has(self.size) || self.size == oldSelf.size)"
                              message: "size can't change: a StatefulSet's volumes stay as they were made"
                        snapshots:
                          description: snapshots describes how snapshots of etcd are taken. When it is left out, they are taken with the default settings.
                          type: object
                          properties:
                            enabled:
                              description: enabled says whether snapshots are taken. When it is false, a new minor version waits for a backup instead. Defaults to true.
                              type: boolean
                            intervalSeconds:
                              description: intervalSeconds is the time in seconds between the latest snapshot and the next scheduled one. Defaults to 3600.
                              type: integer
                              format: int64
                              minimum: 60
                              maximum: 604800
                            keep:
                              description: keep is the number of snapshots that are kept. A new snapshot replaces the oldest one, but a scheduled snapshot never replaces the latest one that was taken before an upgrade. Defaults to 5, but more are kept if they exist.
                              type: integer
                              format: int64
                              minimum: 2
                              maximum: 10
                            storageClassName:
                              description: "storageClassName is the name of the StorageClass of the volume that holds the snapshots. Defaults to the StorageClass of etcd's volumes."
                              type: string
                              maxLength: 253
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                            size:
                              description: size is the capacity of the volume that holds the snapshots, e.g. 100Gi. The volume should have room for one snapshot more than keep. Defaults to that many times the quota of etcd when the volume is created.
                              type: string
                              maxLength: 16
                              pattern: "^[1-9][0-9]*(Mi|Gi|Ti)$"
                      x-kubernetes-validations:
                        - rule: "has(self.storage) == has(oldSelf.storage) || [self, oldSelf].all(e, !has(e.storage) || (!has(e.storage.size) && !has(e.storage.storageClassName)))"
                          message: "storage can't be added or removed with a size or a storageClassName: volumes stay as they were made"
                    endpoint:
                      description: "endpoint is the address at which clients reach the API server. For type Hosted it defaults to the address of the load balancer, or without an exposure to that of the API server's Service. For type External it doesn't change how endstate itself connects, which the kubeconfig says."
                      type: object
                      properties:
                        host:
                          description: host is the DNS name or the IP address of the API server or of its load balancer.
                          type: string
                          minLength: 1
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: "self.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*[a-z0-9]([-a-z0-9]*[a-z0-9])?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$')"
                              message: "host is only a DNS name in lower case or an IP address, as it is in the API server's certificate: write api.example.com, without https:// in front and without a port, and a name with other letters in its ASCII form (xn--...)"
                        port:
                          description: port is the port of the API server. Defaults to 6443.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 65535
                        addresses:
                          description: "addresses lists the IP addresses to which the Service `kubernetes` of a Hosted cluster leads its pods. Defaults to host if that is an IP address, and else to the addresses that the name resolves to."
                          type: array
                          items:
                            type: string
                            maxLength: 45
                            pattern: "^[0-9A-Fa-f:.]+$"
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                      required:
                        - host
                    kubeconfigSecret:
                      description: "kubeconfigSecret refers to the Secret in the Cluster's namespace that holds the cluster's kubeconfig under the key `value`. It is not allowed for type Hosted. When it is left out, the cluster is the meta cluster itself."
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
                    rollout:
                      description: rollout describes how an upgrade updates the pods of the control plane. It is allowed for type Hosted only.
                      type: object
                      properties:
                        soakSeconds:
                          description: soakSeconds is the time in seconds that a new pod must stay ready before the next pod is replaced. Defaults to 30.
                          type: integer
                          format: int64
                          minimum: 0
                          maximum: 604800
                        progressDeadlineSeconds:
                          description: progressDeadlineSeconds is the time in seconds, in addition to soakSeconds, within which another new pod must become available. If none does, the upgrade has failed. Defaults to 300.
                          type: integer
                          format: int64
                          minimum: 30
                          maximum: 86400
                        onFailure:
                          description: onFailure describes what happens when an upgrade fails.
                          type: object
                          properties:
                            action:
                              description: action says what happens after an upgrade has failed. Rollback returns the components to the previous version, unless the API server already runs a newer minor version. Pause stops the upgrade where it is until packageVersion is changed. Defaults to Rollback.
                              type: string
                              enum:
                                - Rollback
                                - Pause
                    keyAlgorithm:
                      description: "keyAlgorithm is the algorithm of new private keys: ECDSA with the curve P-256, or RSA with 2048 bits. Existing keys aren't replaced when it changes. It is allowed for type Hosted only. Defaults to ECDSA."
                      type: string
                      enum:
                        - ECDSA
                        - RSA
                    placement:
                      description: "placement describes where the control plane's pods run in the meta cluster. It is allowed for type Hosted only."
                      type: object
                      properties:
                        nodeSelector:
                          description: nodeSelector selects the nodes that the pods may run on by their labels. When it is left out, they may run on all nodes.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                            pattern: "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$"
                          maxProperties: 16
                          x-kubernetes-validations:
                            - rule: "self.all(k, size(k) <= 317 && k.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))"
                              message: "a label's key is a name of at most 63 letters, digits, '-', '_', '.', perhaps behind a DNS name and '/': example.com/team"
                        tolerations:
                          description: tolerations lists the taints that the pods tolerate.
                          type: array
                          items:
                            description: Toleration describes a taint that pods tolerate, as in the spec of a Pod.
                            type: object
                            properties:
                              key:
                                description: key is the key of the taint. When it is left out, all keys match, and operator must be Exists.
                                type: string
                                maxLength: 317
                              operator:
                                description: operator says how the toleration is compared with the taint. Equal requires the same value, Exists accepts any value. Defaults to Equal.
                                type: string
                                enum:
                                  - Equal
                                  - Exists
                              value:
                                description: value is the value of the taint. It must be empty if operator is Exists.
                                type: string
                                maxLength: 63
                              effect:
                                description: effect is the effect of the taint. When it is left out, all effects match.
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: tolerationSeconds is the time in seconds for which a taint with the effect NoExecute is tolerated. When it is left out, the taint is tolerated forever.
                                type: integer
                                format: int64
                                minimum: 0
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                        priorityClassName:
                          description: "priorityClassName is the name of the pods' PriorityClass. Defaults to the meta cluster's default PriorityClass."
                          type: string
                          maxLength: 253
                          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                        imagePullSecrets:
                          description: "imagePullSecrets lists the Secrets in the Cluster's namespace that are used to pull the pods' images."
                          type: array
                          items:
                            description: NameRef refers to another object by its name.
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
                          maxItems: 8
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        etcdAntiAffinity:
                          description: etcdAntiAffinity says whether etcd members may share a node. Required means never, Preferred only if there is no other node. Defaults to Required for new Clusters with several members.
                          type: string
                          enum:
                            - Required
                            - Preferred
                    trustSeconds:
                      description: "trustSeconds is the time in seconds for which a new CA is trusted by all hosts before it signs certificates. Restart the programs in the cluster's pods within this time, because they read the CAs only when they start. It is allowed for type Hosted only. Defaults to 86400."
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 2592000
                    exposure:
                      description: exposure describes the Service by which hosts and users reach the API server. It is allowed for type Hosted only. When it is left out, the API server has only an address within the meta cluster.
                      type: object
                      properties:
                        type:
                          description: "type is the type of the Service. With LoadBalancer, the endpoint defaults to the load balancer's address. NodePort needs an endpoint, whose port is the node port."
                          type: string
                          enum:
                            - LoadBalancer
                            - NodePort
                        annotations:
                          description: "annotations holds the annotations of the Service, e.g. the address pool of a load balancer. The chart's value hostedControlPlanes.exposure.annotations must allow their keys."
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 1024
                          maxProperties: 16
                        loadBalancerClass:
                          description: "loadBalancerClass is the class of the load balancer, as in a Service. It is allowed for type LoadBalancer only. Defaults to the meta cluster's default load balancer."
                          type: string
                          maxLength: 317
                          pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$"
                        sourceRanges:
                          description: sourceRanges lists the address ranges from which the load balancer accepts connections, in CIDR notation. It is allowed for type LoadBalancer only. When it is left out, all are accepted.
                          type: array
                          items:
                            type: string
                            maxLength: 64
                            pattern: "^[0-9a-fA-F:.]+/[0-9]{1,3}$"
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                      required:
                        - type
                      x-kubernetes-validations:
                        - rule: "self.type == 'LoadBalancer' || (!has(self.loadBalancerClass) && !has(self.sourceRanges))"
                          message: "loadBalancerClass and sourceRanges are for type LoadBalancer only: leave them out for NodePort"
                    tunnel:
                      description: tunnel describes the tunnel by which the API servers reach kubelets, webhooks and aggregated APIs in their cluster. It is allowed for type Hosted only, and needs components.konnectivityServer in the package version. When it is left out, the API servers connect to kubelets directly.
                      type: object
                      properties:
                        port:
                          description: "port is the port of the endpoint to which the tunnel's agents connect. With the exposure NodePort it is a node port. Defaults to 8132."
                          type: integer
                          format: int64
                          minimum: 1024
                          maximum: 65535
                    certificateSeconds:
                      description: certificateSeconds is the longest time in seconds for which the cluster signs certificates of kubelets and agents. Nodes outlive a tenth of it without the operator. It is allowed for type Hosted only. Defaults to 15552000, 180 days.
                      type: integer
                      format: int64
                      minimum: 600
                      maximum: 31536000
                    authentication:
                      description: "authentication describes the OIDC issuers whose tokens the API server accepts. An edit, also of its ConfigMap, is rolled out within the budgets. It isn't allowed for type External."
                      type: object
                      properties:
                        configRef:
                          description: "configRef refers to a ConfigMap in the Cluster's namespace that holds an AuthenticationConfiguration, under the key config.yaml or as its only key."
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
                        - configRef
                    audit:
                      description: "audit describes the audit log; {} records metadata on the API server's standard output. An edit, also of what it refers to, is rolled out within the budgets. It isn't allowed for type External."
                      type: object
                      properties:
                        policyRef:
                          description: "policyRef refers to a ConfigMap in the Cluster's namespace that holds an audit Policy, under the key policy.yaml or as its only key. When it is left out, the metadata of all requests but health checks and renewals of Leases is recorded."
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
                        webhookSecretRef:
                          description: "webhookSecretRef refers to a Secret in the Cluster's namespace that holds the kubeconfig of a webhook under the key `value`. It may name no file and no program. When it is left out, the log goes to the API server's standard output."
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
                    components:
                      description: "components holds the cluster's own flags, feature gates and resources. They outlive upgrades. An edit is rolled out, and rolled back if it fails, as a version is. It isn't allowed for type External, and has no resources for type Machines."
                      type: object
                      properties:
                        etcd:
                          description: etcd holds the flags and the resources of etcd.
                          type: object
                          properties:
                            args:
                              description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                              type: array
                              items:
                                type: string
                                maxLength: 1024
                                pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                              maxItems: 64
                              x-kubernetes-list-type: atomic
                            resources:
                              description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                              type: object
                              properties:
                                requests:
                                  description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                                limits:
                                  description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                        kubeAPIServer:
                          description: kubeAPIServer holds the flags and the resources of the API server.
                          type: object
                          properties:
                            args:
                              description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                              type: array
                              items:
                                type: string
                                maxLength: 1024
                                pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                              maxItems: 64
                              x-kubernetes-list-type: atomic
                            resources:
                              description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                              type: object
                              properties:
                                requests:
                                  description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                                limits:
                                  description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                        kubeControllerManager:
                          description: kubeControllerManager holds the flags and the resources of the controller manager.
                          type: object
                          properties:
                            args:
                              description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                              type: array
                              items:
                                type: string
                                maxLength: 1024
                                pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                              maxItems: 64
                              x-kubernetes-list-type: atomic
                            resources:
                              description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                              type: object
                              properties:
                                requests:
                                  description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                                limits:
                                  description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                        kubeScheduler:
                          description: kubeScheduler holds the flags and the resources of the scheduler.
                          type: object
                          properties:
                            args:
                              description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                              type: array
                              items:
                                type: string
                                maxLength: 1024
                                pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                              maxItems: 64
                              x-kubernetes-list-type: atomic
                            resources:
                              description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                              type: object
                              properties:
                                requests:
                                  description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                                limits:
                                  description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 32
                                  maxProperties: 8
                        featureGates:
                          description: featureGates lists the feature gates of the API server, the controller manager and the scheduler.
                          type: array
                          items:
                            description: FeatureGate turns a feature of Kubernetes on or off.
                            type: object
                            properties:
                              name:
                                description: name is the name of the feature gate.
                                type: string
                                minLength: 1
                                maxLength: 96
                                pattern: "^[A-Za-z][A-Za-z0-9]*$"
                              enabled:
                                description: enabled says whether the feature is on. Defaults to true.
                                type: boolean
                            required:
                              - name
                          maxItems: 64
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                    rehearseUpgrades:
                      description: "rehearseUpgrades says whether each new minor version of Kubernetes is first tried on a copy of the cluster's newest backup. A finding holds the upgrade. It has no effect for type External. Defaults to true."
                      type: boolean
                    encryption:
                      description: "encryption describes the encryption at rest; {} encrypts Secrets. It isn't allowed for type External. When it is left out, a new Hosted cluster encrypts Secrets, and an existing one what it did before."
                      type: object
                      properties:
                        enabled:
                          description: enabled says whether objects are encrypted. When it becomes false, they are decrypted. Defaults to true.
                          type: boolean
                        resources:
                          description: "resources lists what is encrypted: secrets, configmaps. Defaults to secrets."
                          type: array
                          items:
                            type: string
                            maxLength: 16
                            pattern: "^(configmaps|secrets)$"
                          maxItems: 2
                          x-kubernetes-list-type: set
                  x-kubernetes-validations:
                    - rule: "self.type == 'Hosted' || (!has(self.certificateSeconds) && (self.type == 'Machines' || (!has(self.encryption) && !has(self.authentication) && !has(self.audit))))"
                      message: "certificateSeconds is for type Hosted only, and External has no encryption, authentication and audit: leave them out"
                    - rule: "self.type == 'Hosted' || (!has(self.exposure) && !has(self.tunnel))"
                      message: "exposure and tunnel are for type Hosted only: leave them out for External"
                    - rule: "!has(self.exposure) || self.exposure.type != 'NodePort' || (has(self.endpoint) && has(self.endpoint.port))"
                      message: "the exposure NodePort needs an endpoint with a port: write the address of a node of the meta cluster, and the node port"
                    - rule: "!has(self.exposure) || self.exposure.type != 'NodePort' || !has(self.tunnel) || has(self.tunnel.port)"
                      message: "with the exposure NodePort the tunnel needs a port: write a free node port"
                    - rule: "!has(self.tunnel) || (has(self.tunnel.port) ? self.tunnel.port : 8132) != (has(self.endpoint) && has(self.endpoint.port) ? self.endpoint.port : 6443)"
                      message: "the tunnel needs a port of its own: choose one that isn't the endpoint's"
                    - rule: "self.type != 'External' || !has(self.components)"
                      message: "endstate doesn't run the components of type External: leave them out"
                    - rule: "has(self.etcd) == has(oldSelf.etcd) || [self, oldSelf].all(p, !has(p.etcd) || !has(p.etcd.storage) || (!has(p.etcd.storage.size) && !has(p.etcd.storage.storageClassName)))"
                      message: "etcd can't be added or removed with a size or a storageClassName: create another Cluster"
                    - rule: "has(self.machineSetRef) == (self.type == 'Machines')"
                      message: machineSetRef is for type Machines only, and Machines needs it
                    - rule: "self.type != 'Hosted' || !has(self.kubeconfigSecret)"
                      message: "kubeconfigSecret is for the types External and Machines only: endstate makes the kubeconfig of a Hosted control plane itself"
                    - rule: "self.type == 'Hosted' || (!has(self.replicas) && !has(self.etcd) && !has(self.rollout) && !has(self.keyAlgorithm))"
                      message: "replicas, etcd, rollout and keyAlgorithm are for type Hosted only: leave them out for External"
                    - rule: "self.type == 'Hosted' || (!has(self.placement) && !has(self.trustSeconds))"
                      message: "placement and trustSeconds are for type Hosted only: leave them out for External"
                  default:
                    type: Hosted
                paused:
                  description: paused says whether endstate makes no changes to the cluster, its MachineSets and its Machines. Defaults to false.
                  type: boolean
                addons:
                  description: "addons lists the AddonVersions of this cluster, and the settings of the package version's add-ons. An edit needs the permit ControlPlaneUpdate. An add-on of the package version that isn't listed is enabled, with its default values, unless it was disabled: then it stays so until it is listed again."
                  type: array
                  items:
                    description: ClusterAddon holds the settings of one add-on in one cluster.
                    type: object
                    properties:
                      name:
                        description: name is the addonName of its AddonVersions, or its name in the ClusterPackageVersion.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      enabled:
                        description: "enabled says whether the cluster has the add-on. When it becomes false, the add-on's objects are deleted. Defaults to true."
                        type: boolean
                      values:
                        description: "values maps the names of the add-on's values to what they are in this cluster. A value that is left out has its default."
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 1024
                        maxProperties: 32
                      chartValues:
                        description: "chartValues holds this cluster's values for the add-on's Helm chart, as YAML."
                        type: string
                        maxLength: 65536
                      secretRef:
                        description: "secretRef refers to a Secret in the Cluster's namespace, whose key values.yaml holds further values for the chart. It is read when a rollout begins."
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
                      confirmDeletion:
                        description: "confirmDeletion lists objects that a change may delete although claims or all pods of the add-on go with them, as status.addons[].unconfirmed names them. Each holds for one change."
                        type: array
                        items:
                          type: string
                          maxLength: 400
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                      orphan:
                        description: orphan says that the objects and the Helm release stay when enabled becomes false. Defaults to false.
                        type: boolean
                      versionRef:
                        description: versionRef refers to the AddonVersion that the cluster should have. It replaces an add-on of the same name in the ClusterPackageVersion.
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
                        description: fromChannel says that the cluster has the AddonVersion that the ReleaseChannel in channelRef gives it. Defaults to false.
                        type: boolean
                      takeOwnership:
                        description: takeOwnership says whether an AddonVersion may take over objects that exist already. Defaults to false.
                        type: boolean
                      progressDeadlineSeconds:
                        description: progressDeadlineSeconds is the time within which another pod of a new AddonVersion must become available, or it is rolled back. It must then stay healthy for a tenth of it. Defaults to 300.
                        type: integer
                        format: int64
                        minimum: 10
                        maximum: 86400
                      attempt:
                        description: attempt is a number. Raising it rolls the AddonVersion out again, also after a rollback.
                        type: integer
                        format: int64
                        minimum: 1
                        maximum: 1000000
                    required:
                      - name
                    x-kubernetes-validations:
                      - rule: "self.name != 'endstate'"
                        message: "the add-on endstate is endstate's own, and has no settings: leave it out"
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
              x-kubernetes-validations:
                - rule: "self.controlPlane.type == 'Hosted' || !has(self.addons) || self.addons.all(a, has(a.versionRef) || has(a.fromChannel))"
                  message: addons are for a Hosted control plane only, unless they have a versionRef or fromChannel
                - rule: "!has(self.addons) || self.addons.all(a, !has(a.versionRef) || !has(a.fromChannel) || !a.fromChannel)"
                  message: "give an add-on either versionRef or `fromChannel: true`"
                - rule: "!has(self.addons) || self.addons.all(a, !has(a.fromChannel) || a.fromChannel || has(a.versionRef))"
                  message: "an add-on with `fromChannel: false` needs a versionRef"
                - rule: "!has(oldSelf.addons) || oldSelf.addons.all(o, !(has(o.versionRef) || has(o.fromChannel)) || (has(o.enabled) && !o.enabled) || (has(self.addons) && self.addons.exists(a, a.name == o.name && (has(a.versionRef) || has(a.fromChannel)))))"
                  message: "an add-on can lose its version only after it was given `enabled: false`, which deletes its objects"
                - rule: "self.controlPlane.type != 'Hosted' || has(self.kubernetesVersion) || has(self.packageVersion) || has(self.channelRef)"
                  message: "a Hosted control plane needs a version: write kubernetesVersion, like v1.37.3, or channelRef, or packageVersion"
                - rule: "!has(self.kubernetesVersion) || !has(self.packageVersion) || has(self.packageVersion.name)"
                  message: "kubernetesVersion can't stand beside `fromChannel: true`: leave it out to follow the channel"
                - rule: "self.controlPlane.type == 'Hosted' || !has(self.packageVersion)"
                  message: "packageVersion is for a Hosted control plane only: endstate does not release an External one"
                - rule: "!has(oldSelf.clusterNetwork) || has(self.clusterNetwork)"
                  message: "clusterNetwork can't be removed"
            status:
              description: status describes the observed state of the Cluster. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                phase:
                  description: "phase is a summary of the Cluster's state for people. Programs should read the conditions instead."
                  type: string
                  enum:
                    - Pending
                    - Provisioning
                    - Running
                    - Updating
                    - RollingBack
                    - Deleting
                    - Failed
                controlPlane:
                  description: controlPlane describes the observed state of the control plane.
                  type: object
                  properties:
                    packageVersion:
                      description: packageVersion is the name of the ClusterPackageVersion whose rollout was completed last. It is set for type Hosted only.
                      type: string
                      maxLength: 253
                    rejectedPackageVersion:
                      description: "rejectedPackageVersion is the name of the ClusterPackageVersion whose rollout failed. It isn't tried again until spec.packageVersion is changed."
                      type: string
                      maxLength: 253
                    replicas:
                      description: replicas is the desired number of pods of each component except etcd. It is set for type Hosted only.
                      type: integer
                      format: int64
                      minimum: 0
                    readyReplicas:
                      description: readyReplicas is the number of API server pods that are ready. It is set for type Hosted only.
                      type: integer
                      format: int64
                      minimum: 0
                    version:
                      description: version is the Kubernetes version that the API server reports, e.g. v1.34.4.
                      type: string
                      maxLength: 63
                    memberVersions:
                      description: memberVersions lists the Kubernetes versions that the members have, the oldest first. It is set for type Machines only.
                      type: array
                      items:
                        type: string
                        maxLength: 128
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                    wantedVersion:
                      description: wantedVersion is the Kubernetes version of the upgrade that is under way, if there is one.
                      type: string
                      maxLength: 128
                    rehearsal:
                      description: rehearsal describes the last rehearsal of an upgrade.
                      type: object
                      properties:
                        version:
                          description: version is the name of the ClusterPackageVersion that is tried, or for type Machines the version of Kubernetes.
                          type: string
                          maxLength: 253
                        mark:
                          description: "mark is a hash of the Cluster's own settings with which it is tried."
                          type: string
                          maxLength: 64
                        request:
                          description: request is the last value of the annotation endstate.dev/rehearse.
                          type: string
                          maxLength: 320
                        backup:
                          description: backup names the backup on which it is tried. It is not set if there is none.
                          type: string
                          maxLength: 15
                        result:
                          description: result is Running, Passed, Failed or Skipped. Skipped means that nothing could be checked.
                          type: string
                          enum:
                            - Running
                            - Passed
                            - Failed
                            - Skipped
                        message:
                          description: "message says what was found, or else what was checked and what wasn't."
                          type: string
                          maxLength: 1024
                        startTime:
                          description: startTime is when the rehearsal began.
                          type: string
                          format: date-time
                        endTime:
                          description: endTime is when it ended.
                          type: string
                          format: date-time
                      x-kubernetes-map-type: atomic
                    endpoint:
                      description: endpoint is the address at which clients reach the API server.
                      type: object
                      properties:
                        host:
                          description: host is the DNS name or the IP address of the API server or of its load balancer.
                          type: string
                          minLength: 1
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: "self.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*[a-z0-9]([-a-z0-9]*[a-z0-9])?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$')"
                              message: "host is only a DNS name in lower case or an IP address, as it is in the API server's certificate: write api.example.com, without https:// in front and without a port, and a name with other letters in its ASCII form (xn--...)"
                        port:
                          description: port is the port of the API server. Defaults to 6443.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 65535
                        addresses:
                          description: "addresses lists the IP addresses to which the Service `kubernetes` of a Hosted cluster leads its pods. Defaults to host if that is an IP address, and else to the addresses that the name resolves to."
                          type: array
                          items:
                            type: string
                            maxLength: 45
                            pattern: "^[0-9A-Fa-f:.]+$"
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                      required:
                        - host
                    upgradePlan:
                      description: upgradePlan lists the steps of the current upgrade, or of the last one if no upgrade is in progress.
                      type: array
                      items:
                        description: UpgradeStep describes the update of one component in an upgrade.
                        type: object
                        properties:
                          component:
                            description: component is the name of the component that the step updates, e.g. etcd or kubeAPIServer. A control plane on machines has the steps backup and members.
                            type: string
                            minLength: 1
                            maxLength: 63
                          from:
                            description: from is the name of the package version that the component runs before the step.
                            type: string
                            maxLength: 512
                          to:
                            description: to is the name of the package version that the component runs after the step.
                            type: string
                            maxLength: 512
                          fromSettings:
                            description: "fromSettings identifies the Cluster's own settings before the step."
                            type: string
                            maxLength: 63
                          toSettings:
                            description: "toSettings identifies the Cluster's own settings after the step."
                            type: string
                            maxLength: 63
                          state:
                            description: state says how far the step is. Done means that all pods of the component run the new version and are available.
                            type: string
                            enum:
                              - Pending
                              - Running
                              - Soaking
                              - Done
                              - Failed
                          startTime:
                            description: startTime is the time at which the step began. It is empty while the step waits to begin.
                            type: string
                            format: date-time
                        required:
                          - component
                          - state
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                    certificates:
                      description: certificates lists the CAs, the certificates and the signing keys of a Hosted control plane, or the CA of one on machines.
                      type: array
                      items:
                        description: CertificateStatus describes a CA, a certificate or the signing keys of a control plane.
                        type: object
                        properties:
                          name:
                            description: "name is the name of the Secret that holds the keys, without the Cluster's name in front, e.g. ca or apiserver."
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          notAfter:
                            description: notAfter is the time at which the certificate expires. It is empty for signing keys, which have no certificate.
                            type: string
                            format: date-time
                          fingerprints:
                            description: fingerprints lists the SHA-256 fingerprints of the CAs or signing keys that belong to this cluster. endstate refuses a Secret that holds any other. It is empty for other certificates.
                            type: array
                            items:
                              type: string
                              maxLength: 64
                            maxItems: 4
                            x-kubernetes-list-type: atomic
                        required:
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    rotations:
                      description: rotations lists the CAs and signing keys of a Hosted control plane that are being replaced.
                      type: array
                      items:
                        description: KeyRotation describes the replacement of a CA or of signing keys that is in progress.
                        type: object
                        properties:
                          name:
                            description: "name is the name of the Secret whose keys are replaced, without the Cluster's name in front, e.g. ca."
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          stage:
                            description: stage says how far the replacement is. In the stage Trust the new key is trusted beside the old one, in Switch the new key signs, and in Retire the old key is no longer trusted.
                            type: string
                            enum:
                              - Trust
                              - Switch
                              - Retire
                          startTime:
                            description: startTime is the time from which all pods of the control plane run with the keys of this stage. It is empty until then.
                            type: string
                            format: date-time
                          confirmed:
                            description: "confirmed says whether an administrator has confirmed with the annotation endstate.dev/confirm-ca that the programs in the cluster's pods use the new keys. The replacement then no longer waits for them."
                            type: boolean
                          waitingHosts:
                            description: waitingHosts is the number of hosts that the current stage still waits for.
                            type: integer
                            format: int64
                            minimum: 0
                          silentHosts:
                            description: "silentHosts lists up to 10 hosts that the replacement doesn't wait for, because they have been silent or out of service for a day. They must be enrolled again."
                            type: array
                            items:
                              type: string
                              maxLength: 63
                            maxItems: 10
                            x-kubernetes-list-type: set
                        required:
                          - name
                          - stage
                      maxItems: 4
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    etcd:
                      description: "etcd describes the observed state of a control plane's etcd cluster."
                      type: object
                      properties:
                        snapshots:
                          description: snapshots lists the snapshots of etcd that are kept.
                          type: array
                          items:
                            description: EtcdSnapshot describes a snapshot of etcd.
                            type: object
                            properties:
                              name:
                                description: "name is the name of the snapshot's file in the snapshot volume, without the extension .db."
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              time:
                                description: time is the time at which the snapshot was started.
                                type: string
                                format: date-time
                              packageVersion:
                                description: packageVersion is the name of the ClusterPackageVersion that etcd ran when the snapshot was taken.
                                type: string
                                maxLength: 253
                              before:
                                description: before is the name of the ClusterPackageVersion whose rollout required the snapshot. It is empty for scheduled snapshots.
                                type: string
                                maxLength: 253
                              hash:
                                description: "hash is the hash of the snapshot's content, as `etcdutl snapshot status` shows it."
                                type: string
                                maxLength: 16
                              revision:
                                description: "revision is the revision of etcd's data that the snapshot contains."
                                type: integer
                                format: int64
                                minimum: 0
                              bytes:
                                description: bytes is the size of the snapshot in bytes.
                                type: integer
                                format: int64
                                minimum: 0
                            required:
                              - name
                              - time
                          maxItems: 10
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        members:
                          description: members lists the etcd members with the sizes and alarms that they last reported.
                          type: array
                          items:
                            description: EtcdMember describes the last known state of an etcd member.
                            type: object
                            properties:
                              name:
                                description: "name is the name of the member's pod, or of its Machine."
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              version:
                                description: version is the etcd version that the member runs.
                                type: string
                                maxLength: 63
                              leader:
                                description: leader says whether the member was the leader of the etcd cluster.
                                type: boolean
                              databaseBytes:
                                description: "databaseBytes is the size of the member's database file in bytes."
                                type: integer
                                format: int64
                                minimum: 0
                              databaseBytesInUse:
                                description: databaseBytesInUse is the part of the database file that is in use, in bytes. Defragmentation frees the rest.
                                type: integer
                                format: int64
                                minimum: 0
                              quotaBytes:
                                description: quotaBytes is the size of the database in bytes at which the member stops accepting writes. 0 means that it is unknown.
                                type: integer
                                format: int64
                                minimum: 0
                              alarms:
                                description: "alarms lists the active alarms of the member: NOSPACE or CORRUPT."
                                type: array
                                items:
                                  type: string
                                  maxLength: 63
                                maxItems: 4
                                x-kubernetes-list-type: set
                            required:
                              - name
                          maxItems: 5
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        membersTime:
                          description: membersTime is the time at which the members last reported their sizes and alarms.
                          type: string
                          format: date-time
                        unreadySince:
                          description: "unreadySince is the time since which at least one member hasn't been ready. It is empty while all members are ready, and until the control plane is created. After 10 minutes a Repair calls a person."
                          type: string
                          format: date-time
                        snapshotIntervalSeconds:
                          description: "snapshotIntervalSeconds is the interval between snapshots that is in force. It stays in force while the Cluster's class is missing."
                          type: integer
                          format: int64
                          minimum: 60
                          maximum: 604800
                        replicas:
                          description: replicas is the number of etcd members, including those that are joining. It never decreases.
                          type: integer
                          format: int64
                          minimum: 0
                        joining:
                          description: joining is the number of new members that have no vote yet. It is set only while etcd grows.
                          type: integer
                          format: int64
                          minimum: 0
                        growthTime:
                          description: growthTime is the time at which new members last began to join.
                          type: string
                          format: date-time
                      x-kubernetes-map-type: atomic
                    repairs:
                      description: repairs lists the components of a Hosted control plane whose unhealthy pods were replaced recently.
                      type: array
                      items:
                        description: ReplicaRepair counts how often unhealthy pods of a component were replaced. It is removed one hour after the last replacement if all pods are ready.
                        type: object
                        properties:
                          component:
                            description: component is the name of the component whose pods were replaced, e.g. kubeAPIServer.
                            type: string
                            minLength: 1
                            maxLength: 63
                          count:
                            description: count is the number of pods that were replaced.
                            type: integer
                            format: int64
                            minimum: 0
                          time:
                            description: time is the time of the last replacement.
                            type: string
                            format: date-time
                        required:
                          - component
                      maxItems: 3
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - component
                    tunnel:
                      description: tunnel describes the tunnel that the API servers of a Hosted control plane serve. It is not set if they serve none.
                      type: object
                      properties:
                        port:
                          description: "port is the port of the endpoint to which the tunnel's agents connect. With the exposure NodePort it is a node port. Defaults to 8132."
                          type: integer
                          format: int64
                          minimum: 1024
                          maximum: 65535
                      x-kubernetes-map-type: atomic
                    addons:
                      description: "addons lists the settings of the add-ons that are in force: spec.addons as the guard last permitted it."
                      type: array
                      items:
                        description: ClusterAddon holds the settings of one add-on in one cluster.
                        type: object
                        properties:
                          name:
                            description: name is the addonName of its AddonVersions, or its name in the ClusterPackageVersion.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          enabled:
                            description: "enabled says whether the cluster has the add-on. When it becomes false, the add-on's objects are deleted. Defaults to true."
                            type: boolean
                          values:
                            description: "values maps the names of the add-on's values to what they are in this cluster. A value that is left out has its default."
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 1024
                            maxProperties: 32
                          chartValues:
                            description: "chartValues holds this cluster's values for the add-on's Helm chart, as YAML."
                            type: string
                            maxLength: 65536
                          secretRef:
                            description: "secretRef refers to a Secret in the Cluster's namespace, whose key values.yaml holds further values for the chart. It is read when a rollout begins."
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
                          confirmDeletion:
                            description: "confirmDeletion lists objects that a change may delete although claims or all pods of the add-on go with them, as status.addons[].unconfirmed names them. Each holds for one change."
                            type: array
                            items:
                              type: string
                              maxLength: 400
                            maxItems: 1000
                            x-kubernetes-list-type: atomic
                          orphan:
                            description: orphan says that the objects and the Helm release stay when enabled becomes false. Defaults to false.
                            type: boolean
                          versionRef:
                            description: versionRef refers to the AddonVersion that the cluster should have. It replaces an add-on of the same name in the ClusterPackageVersion.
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
                            description: fromChannel says that the cluster has the AddonVersion that the ReleaseChannel in channelRef gives it. Defaults to false.
                            type: boolean
                          takeOwnership:
                            description: takeOwnership says whether an AddonVersion may take over objects that exist already. Defaults to false.
                            type: boolean
                          progressDeadlineSeconds:
                            description: progressDeadlineSeconds is the time within which another pod of a new AddonVersion must become available, or it is rolled back. It must then stay healthy for a tenth of it. Defaults to 300.
                            type: integer
                            format: int64
                            minimum: 10
                            maximum: 86400
                          attempt:
                            description: attempt is a number. Raising it rolls the AddonVersion out again, also after a rollback.
                            type: integer
                            format: int64
                            minimum: 1
                            maximum: 1000000
                        required:
                          - name
                        x-kubernetes-validations:
                          - rule: "self.name != 'endstate'"
                            message: "the add-on endstate is endstate's own, and has no settings: leave it out"
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    addonRollouts:
                      description: addonRollouts lists what has worked and what has failed for add-ons with AddonVersions.
                      type: array
                      items:
                        description: AddonRollout describes what has worked and what has failed for an add-on with AddonVersions.
                        type: object
                        properties:
                          name:
                            description: name is the name of the add-on.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          lastGood:
                            description: lastGood has the version and the values that were last rolled out completely.
                            type: object
                            properties:
                              name:
                                description: name is the addonName of its AddonVersions, or its name in the ClusterPackageVersion.
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              enabled:
                                description: "enabled says whether the cluster has the add-on. When it becomes false, the add-on's objects are deleted. Defaults to true."
                                type: boolean
                              values:
                                description: "values maps the names of the add-on's values to what they are in this cluster. A value that is left out has its default."
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 1024
                                maxProperties: 32
                              chartValues:
                                description: "chartValues holds this cluster's values for the add-on's Helm chart, as YAML."
                                type: string
                                maxLength: 65536
                              secretRef:
                                description: "secretRef refers to a Secret in the Cluster's namespace, whose key values.yaml holds further values for the chart. It is read when a rollout begins."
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
                              confirmDeletion:
                                description: "confirmDeletion lists objects that a change may delete although claims or all pods of the add-on go with them, as status.addons[].unconfirmed names them. Each holds for one change."
                                type: array
                                items:
                                  type: string
                                  maxLength: 400
                                maxItems: 1000
                                x-kubernetes-list-type: atomic
                              orphan:
                                description: orphan says that the objects and the Helm release stay when enabled becomes false. Defaults to false.
                                type: boolean
                              versionRef:
                                description: versionRef refers to the AddonVersion that the cluster should have. It replaces an add-on of the same name in the ClusterPackageVersion.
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
                                description: fromChannel says that the cluster has the AddonVersion that the ReleaseChannel in channelRef gives it. Defaults to false.
                                type: boolean
                              takeOwnership:
                                description: takeOwnership says whether an AddonVersion may take over objects that exist already. Defaults to false.
                                type: boolean
                              progressDeadlineSeconds:
                                description: progressDeadlineSeconds is the time within which another pod of a new AddonVersion must become available, or it is rolled back. It must then stay healthy for a tenth of it. Defaults to 300.
                                type: integer
                                format: int64
                                minimum: 10
                                maximum: 86400
                              attempt:
                                description: attempt is a number. Raising it rolls the AddonVersion out again, also after a rollback.
                                type: integer
                                format: int64
                                minimum: 1
                                maximum: 1000000
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "self.name != 'endstate'"
                                message: "the add-on endstate is endstate's own, and has no settings: leave it out"
                          rejected:
                            description: rejected has the version and the values that have failed, while they are still wanted.
                            type: object
                            properties:
                              name:
                                description: name is the addonName of its AddonVersions, or its name in the ClusterPackageVersion.
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                              enabled:
                                description: "enabled says whether the cluster has the add-on. When it becomes false, the add-on's objects are deleted. Defaults to true."
                                type: boolean
                              values:
                                description: "values maps the names of the add-on's values to what they are in this cluster. A value that is left out has its default."
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 1024
                                maxProperties: 32
                              chartValues:
                                description: "chartValues holds this cluster's values for the add-on's Helm chart, as YAML."
                                type: string
                                maxLength: 65536
                              secretRef:
                                description: "secretRef refers to a Secret in the Cluster's namespace, whose key values.yaml holds further values for the chart. It is read when a rollout begins."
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
                              confirmDeletion:
                                description: "confirmDeletion lists objects that a change may delete although claims or all pods of the add-on go with them, as status.addons[].unconfirmed names them. Each holds for one change."
                                type: array
                                items:
                                  type: string
                                  maxLength: 400
                                maxItems: 1000
                                x-kubernetes-list-type: atomic
                              orphan:
                                description: orphan says that the objects and the Helm release stay when enabled becomes false. Defaults to false.
                                type: boolean
                              versionRef:
                                description: versionRef refers to the AddonVersion that the cluster should have. It replaces an add-on of the same name in the ClusterPackageVersion.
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
                                description: fromChannel says that the cluster has the AddonVersion that the ReleaseChannel in channelRef gives it. Defaults to false.
                                type: boolean
                              takeOwnership:
                                description: takeOwnership says whether an AddonVersion may take over objects that exist already. Defaults to false.
                                type: boolean
                              progressDeadlineSeconds:
                                description: progressDeadlineSeconds is the time within which another pod of a new AddonVersion must become available, or it is rolled back. It must then stay healthy for a tenth of it. Defaults to 300.
                                type: integer
                                format: int64
                                minimum: 10
                                maximum: 86400
                              attempt:
                                description: attempt is a number. Raising it rolls the AddonVersion out again, also after a rollback.
                                type: integer
                                format: int64
                                minimum: 1
                                maximum: 1000000
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "self.name != 'endstate'"
                                message: "the add-on endstate is endstate's own, and has no settings: leave it out"
                          rejectedTime:
                            description: rejectedTime is the time at which they failed.
                            type: string
                            format: date-time
                          message:
                            description: message is a human-readable explanation of the failure.
                            type: string
                            maxLength: 512
                          leftForGood:
                            description: leftForGood lists the last AddonVersions that an irreversible one has replaced.
                            type: array
                            items:
                              type: string
                              maxLength: 253
                            maxItems: 8
                            x-kubernetes-list-type: atomic
                        required:
                          - name
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    abortedInPause:
                      description: abortedInPause says whether the upgrade was aborted while the Cluster was paused. Its rollback then runs in spite of the pause. It is not set otherwise.
                      type: boolean
                    etcdReplicas:
                      description: "etcdReplicas is the number of members of an etcd that existed before this Cluster, for example before a restore. It is set only if the spec has another number, and etcd doesn't grow until the spec has had this one."
                      type: integer
                      format: int64
                      minimum: 0
                    sizedForBytes:
                      description: "sizedForBytes is the size of etcd's database in bytes from which the quota, the volumes and the memory limits of a Hosted control plane were derived at its creation. It is not set if they weren't."
                      type: integer
                      format: int64
                      minimum: 0
                    settings:
                      description: "settings describes the rollout of the Cluster's own settings. It is not set if there are none."
                      type: object
                      properties:
                        current:
                          description: current identifies the settings whose rollout was completed last. Empty means none.
                          type: string
                          maxLength: 63
                        rejected:
                          description: "rejected identifies settings whose rollout failed. These aren't tried again until they are edited."
                          type: string
                          maxLength: 63
                        message:
                          description: message is a human-readable explanation of why they were rejected.
                          type: string
                          maxLength: 1024
                        startTime:
                          description: startTime is the time at which the rollout of the settings that are being tried began.
                          type: string
                          format: date-time
                        revisions:
                          description: revisions lists the settings of components that current and the steps of upgradePlan identify.
                          type: array
                          items:
                            description: SettingsRevision holds settings that a component runs with, or may be rolled back to.
                            type: object
                            properties:
                              id:
                                description: id identifies the settings.
                                type: string
                                minLength: 1
                                maxLength: 63
                              components:
                                description: components holds spec.controlPlane.components as it was.
                                type: object
                                properties:
                                  etcd:
                                    description: etcd holds the flags and the resources of etcd.
                                    type: object
                                    properties:
                                      args:
                                        description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 1024
                                          pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                                        maxItems: 64
                                        x-kubernetes-list-type: atomic
                                      resources:
                                        description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                                        type: object
                                        properties:
                                          requests:
                                            description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                          limits:
                                            description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                  kubeAPIServer:
                                    description: kubeAPIServer holds the flags and the resources of the API server.
                                    type: object
                                    properties:
                                      args:
                                        description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 1024
                                          pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                                        maxItems: 64
                                        x-kubernetes-list-type: atomic
                                      resources:
                                        description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                                        type: object
                                        properties:
                                          requests:
                                            description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                          limits:
                                            description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                  kubeControllerManager:
                                    description: kubeControllerManager holds the flags and the resources of the controller manager.
                                    type: object
                                    properties:
                                      args:
                                        description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 1024
                                          pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                                        maxItems: 64
                                        x-kubernetes-list-type: atomic
                                      resources:
                                        description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                                        type: object
                                        properties:
                                          requests:
                                            description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                          limits:
                                            description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                  kubeScheduler:
                                    description: kubeScheduler holds the flags and the resources of the scheduler.
                                    type: object
                                    properties:
                                      args:
                                        description: args lists command-line flags, each as --name=value. A flag replaces the flag of the same name that endstate or the package version sets, but feature gates are added to theirs. With type Machines, a flag that kubeadm sets is refused.
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 1024
                                          pattern: "^--[a-z][a-z0-9-]*(=.*)?$"
                                        maxItems: 64
                                        x-kubernetes-list-type: atomic
                                      resources:
                                        description: "resources describes the container's requests and limits. Each one replaces that of the package version."
                                        type: object
                                        properties:
                                          requests:
                                            description: requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu to 250m. When both requests and limits are left out, endstate requests default amounts.
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                          limits:
                                            description: "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory to 2Gi. A resource that is left out has no limit."
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 32
                                            maxProperties: 8
                                  featureGates:
                                    description: featureGates lists the feature gates of the API server, the controller manager and the scheduler.
                                    type: array
                                    items:
                                      description: FeatureGate turns a feature of Kubernetes on or off.
                                      type: object
                                      properties:
                                        name:
                                          description: name is the name of the feature gate.
                                          type: string
                                          minLength: 1
                                          maxLength: 96
                                          pattern: "^[A-Za-z][A-Za-z0-9]*$"
                                        enabled:
                                          description: enabled says whether the feature is on. Defaults to true.
                                          type: boolean
                                      required:
                                        - name
                                    maxItems: 64
                                    x-kubernetes-list-type: map
                                    x-kubernetes-list-map-keys:
                                      - name
                            required:
                              - id
                          maxItems: 8
                          x-kubernetes-list-type: atomic
                    encryption:
                      description: encryption describes the encryption at rest. It is not set if the cluster never had any.
                      type: object
                      properties:
                        key:
                          description: "key is the name of the newest key. endstate refuses a Secret that doesn't hold it."
                          type: string
                          maxLength: 63
                        resources:
                          description: resources lists what is encrypted when it is written.
                          type: array
                          items:
                            type: string
                            maxLength: 16
                            pattern: "^(configmaps|secrets)$"
                          maxItems: 2
                          x-kubernetes-list-type: set
                        stage:
                          description: stage says how far a change is. In Trust all API servers learn the new key, in Switch they write with it, in Rewrite all objects are written again, in Compact etcd drops their plain text, and in Retire old keys are removed.
                          type: string
                          enum:
                            - Trust
                            - Switch
                            - Rewrite
                            - Compact
                            - Retire
                        startTime:
                          description: startTime is the time at which the stage began.
                          type: string
                          format: date-time
                        rewritten:
                          description: rewritten names the last object that the stage Rewrite has written, as resource/namespace/name.
                          type: string
                          maxLength: 400
                      x-kubernetes-map-type: atomic
                machines:
                  description: machines counts the Machines that belong to the cluster.
                  type: object
                  properties:
                    replicas:
                      description: replicas is the number of Machines that belong to the cluster.
                      type: integer
                      format: int64
                      minimum: 0
                    readyReplicas:
                      description: readyReplicas is the number of Machines whose condition Ready is True.
                      type: integer
                      format: int64
                      minimum: 0
                    upToDateReplicas:
                      description: upToDateReplicas is the number of Machines that run the revision that they should have.
                      type: integer
                      format: int64
                      minimum: 0
                    failedReplicas:
                      description: failedReplicas is the number of Machines in the phase Failed.
                      type: integer
                      format: int64
                      minimum: 0
                blind:
                  description: "blind lists up to 16 recent periods of at least 30 seconds in which endstate could not observe the cluster. The timeouts of its Machines don't run during these periods."
                  type: array
                  items:
                    description: BlindGap describes a period in which endstate could not observe the cluster.
                    type: object
                    properties:
                      startTime:
                        description: startTime is the time at which the cluster was last observed.
                        type: string
                        format: date-time
                      endTime:
                        description: "endTime is the time at which the cluster was observed again. It is empty while the cluster can't be observed."
                        type: string
                        format: date-time
                    required:
                      - startTime
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                operations:
                  description: operations lists the changes to the control plane that are in progress.
                  type: array
                  items:
                    description: ClusterOperation describes a change to the control plane that the guard has permitted and that is in progress.
                    type: object
                    properties:
                      id:
                        description: "id is the ID of the guard's grant for the operation."
                        type: string
                        minLength: 1
                        maxLength: 64
                      type:
                        description: type is the name of the operation as ChangeBudgets use it, e.g. ControlPlaneUpdate.
                        type: string
                        minLength: 1
                        maxLength: 63
                      component:
                        description: component is the name of the component that is changed. It is empty when all components are concerned.
                        type: string
                        maxLength: 63
                      startTime:
                        description: startTime is the time at which the operation was granted.
                        type: string
                        format: date-time
                      deadline:
                        description: deadline is the time after which the operation no longer counts as in progress.
                        type: string
                        format: date-time
                    required:
                      - id
                      - type
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                breakGlass:
                  description: breakGlass describes the last use of the annotation endstate.dev/break-glass.
                  type: object
                  properties:
                    text:
                      description: text is the value of the annotation.
                      type: string
                      minLength: 1
                      maxLength: 512
                    by:
                      description: by is the name of the user who set the annotation. The admission policy checks that it is true.
                      type: string
                      maxLength: 253
                    reason:
                      description: reason is the human-readable reason that the annotation gives.
                      type: string
                      maxLength: 512
                    state:
                      description: state is Active while the limits are suspended, Ended afterwards, or Refused if the annotation was not accepted.
                      type: string
                      maxLength: 63
                    startTime:
                      description: startTime is the time at which endstate first read the annotation.
                      type: string
                      format: date-time
                    endTime:
                      description: endTime is the time at which the suspension ends or ended. It is the time that the annotation gives, but at most 4 hours after startTime.
                      type: string
                      format: date-time
                  required:
                    - text
                blockedBy:
                  description: blockedBy describes what currently prevents the Cluster from making progress. It is empty when nothing does.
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
                addons:
                  description: addons lists the add-ons in the cluster.
                  type: array
                  items:
                    description: AddonStatus describes the observed state of an add-on in its cluster.
                    type: object
                    properties:
                      name:
                        description: name is the name of the add-on. The built-in add-on endstate contains the objects that endstate itself needs in the cluster.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      state:
                        description: state says whether the objects of the add-on are applied. Pending means that some are still to be applied or deleted.
                        type: string
                        enum:
                          - Pending
                          - Applied
                          - Failed
                      hash:
                        description: hash is the hash of the objects that were last applied completely. It is empty until all of them are applied for the first time.
                        type: string
                        maxLength: 63
                      message:
                        description: message is a human-readable explanation of why the add-on has failed.
                        type: string
                        maxLength: 1024
                      objects:
                        description: objects lists the objects that the add-on created. Those that the package no longer contains are deleted, except Namespaces, CustomResourceDefinitions and volumes.
                        type: array
                        items:
                          description: AddonObject identifies an object that an add-on created in its cluster.
                          type: object
                          properties:
                            apiVersion:
                              description: apiVersion is the API version of the object, e.g. apps/v1.
                              type: string
                              minLength: 1
                              maxLength: 317
                            kind:
                              description: kind is the kind of the object, e.g. Deployment.
                              type: string
                              minLength: 1
                              maxLength: 63
                            resource:
                              description: "resource is the name of the object's kind in URLs, e.g. deployments."
                              type: string
                              minLength: 1
                              maxLength: 63
                            namespace:
                              description: namespace is the namespace of the object. It is empty for cluster-scoped objects.
                              type: string
                              maxLength: 63
                            name:
                              description: name is the name of the object.
                              type: string
                              minLength: 1
                              maxLength: 253
                            kept:
                              description: kept says that the object stays when the add-on no longer has it.
                              type: boolean
                          required:
                            - apiVersion
                            - kind
                            - resource
                            - name
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                      packageVersion:
                        description: packageVersion is the ClusterPackageVersion that this status is about.
                        type: string
                        maxLength: 253
                      health:
                        description: health says whether the add-on is applied and has its pods. A DaemonSet may lack those of a few nodes.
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
                      rollout:
                        description: rollout describes the rollout of its AddonVersion. It is not set for other add-ons.
                        type: object
                        properties:
                          version:
                            description: version is the name of the AddonVersion.
                            type: string
                            maxLength: 253
                          revision:
                            description: "revision identifies that version with the Cluster's values."
                            type: string
                            maxLength: 63
                          result:
                            description: result says how the rollout has ended. It is empty while that lasts.
                            type: string
                            enum:
                              - Complete
                              - Failed
                          pods:
                            description: pods is the highest number of updated pods that were available.
                            type: integer
                            format: int64
                            minimum: 0
                          progressTime:
                            description: "progressTime is the time from which the deadline counts. It is empty while the cluster is paused or can't be reached."
                            type: string
                            format: date-time
                          startTime:
                            description: startTime is the time at which the rollout was first seen.
                            type: string
                            format: date-time
                          admitted:
                            description: admitted says that what the version deletes was checked. Nothing is changed before that.
                            type: boolean
                          irreversible:
                            description: "irreversible says that the version was admitted, and can't be rolled back."
                            type: boolean
                          restarts:
                            description: restarts lists the workloads that are restarted because a ConfigMap or Secret of theirs changes.
                            type: array
                            items:
                              type: string
                              maxLength: 400
                            maxItems: 1000
                            x-kubernetes-list-type: atomic
                          daemonSets:
                            description: daemonSets lists the DaemonSets that had nodes with the last good version, as NAMESPACE/NAME.
                            type: array
                            items:
                              type: string
                              maxLength: 317
                            maxItems: 1000
                            x-kubernetes-list-type: atomic
                      release:
                        description: release identifies its Helm release. It is set while Helm manages the objects.
                        type: object
                        properties:
                          namespace:
                            description: namespace is the namespace of the release.
                            type: string
                            maxLength: 63
                          interrupted:
                            description: "interrupted is the number of a revision that Helm began and didn't end. Until there is another one, the objects may differ from the earlier revisions."
                            type: integer
                            format: int64
                            minimum: 0
                          skipHooks:
                            description: "skipHooks says that its chart's hooks aren't run, also when it is removed."
                            type: boolean
                      unconfirmed:
                        description: "unconfirmed lists the objects whose deletion the change waits for: see spec.addons[].confirmDeletion."
                        type: array
                        items:
                          type: string
                          maxLength: 400
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                      removalAdmitted:
                        description: removalAdmitted says that what the removal of the add-on deletes was checked.
                        type: boolean
                      systemSecrets:
                        description: systemSecrets lists the AddonVersions whose Secret is read in endstate-system, because the cluster had them with endstate 0.2.
                        type: array
                        items:
                          type: string
                          maxLength: 253
                        maxItems: 2
                        x-kubernetes-list-type: atomic
                    required:
                      - name
                      - state
                  maxItems: 66
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                suspects:
                  description: suspects lists the groups of Machines that probably broke for a common cause, the widest first. It is empty if there is none.
                  type: array
                  items:
                    description: Suspect describes a group of Machines that probably broke for a common cause. None of them is repaired while it is suspected.
                    type: object
                    properties:
                      scope:
                        description: scope says what the Machines have in common.
                        type: string
                        enum:
                          - Cluster
                          - Zone
                          - Rack
                          - Revision
                          - Kernel
                          - Agent
                      value:
                        description: value is what they have in common, for example the name of the rack. It is empty for the whole cluster.
                        type: string
                        maxLength: 256
                      ill:
                        description: ill is the number of Machines in the group that have symptoms.
                        type: integer
                        format: int64
                        minimum: 0
                      machines:
                        description: machines is the number of Machines in the group.
                        type: integer
                        format: int64
                        minimum: 0
                      othersIll:
                        description: othersIll is the number of Machines outside of the group that have symptoms.
                        type: integer
                        format: int64
                        minimum: 0
                      others:
                        description: others is the number of Machines outside of the group.
                        type: integer
                        format: int64
                        minimum: 0
                      startTime:
                        description: startTime is the time from which the group has been suspected.
                        type: string
                        format: date-time
                      easeTime:
                        description: easeTime is the time from which far fewer of them have had symptoms. The suspicion ends 5 minutes later. It is not set while that is not so.
                        type: string
                        format: date-time
                    required:
                      - scope
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                channel:
                  description: "channel describes what the Cluster's ReleaseChannel has given it last, and how that has ended."
                  type: object
                  properties:
                    name:
                      description: name is the name of the ReleaseChannel.
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    wave:
                      description: wave is the name of the wave in which the Cluster was updated.
                      type: string
                      maxLength: 63
                    release:
                      description: release lists the versions that the Cluster should have. It is not set before its first update.
                      type: object
                      properties:
                        id:
                          description: id is the id of the release. It is empty for what a Cluster ran before it subscribed.
                          type: string
                          maxLength: 63
                        controlPlane:
                          description: controlPlane is the name of the ClusterPackageVersion.
                          type: string
                          maxLength: 253
                        packages:
                          description: packages lists the MachinePackageVersions by the names of their slots.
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
                        addons:
                          description: addons lists the AddonVersions by the names of their add-ons.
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
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        class:
                          description: class is the name of the ClusterClass.
                          type: string
                          maxLength: 253
                        kubernetesVersion:
                          description: kubernetesVersion is the number, if the release has one.
                          type: string
                          maxLength: 63
                    previous:
                      description: previous lists the versions to which the Cluster goes back if the release fails.
                      type: object
                      properties:
                        id:
                          description: id is the id of the release. It is empty for what a Cluster ran before it subscribed.
                          type: string
                          maxLength: 63
                        controlPlane:
                          description: controlPlane is the name of the ClusterPackageVersion.
                          type: string
                          maxLength: 253
                        packages:
                          description: packages lists the MachinePackageVersions by the names of their slots.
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
                        addons:
                          description: addons lists the AddonVersions by the names of their add-ons.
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
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        class:
                          description: class is the name of the ClusterClass.
                          type: string
                          maxLength: 253
                        kubernetesVersion:
                          description: kubernetesVersion is the number, if the release has one.
                          type: string
                          maxLength: 63
                    rollback:
                      description: rollback says that the Cluster goes back to versions that it had. Its MachineSets then take no steps, and ChangeBudgets count the changes as rollbacks.
                      type: boolean
                    controlPlane:
                      description: "controlPlane says when a control plane that follows the channel changes. It goes up First and down Last. It Stays if it can't go down to the version of the release."
                      type: string
                      enum:
                        - First
                        - Last
                        - Stays
                    class:
                      description: class names the class that the Cluster should have. If it is not set, the Cluster keeps its own.
                      type: object
                      properties:
                        name:
                          description: name is its name. It is empty if the Cluster goes back to none.
                          type: string
                          maxLength: 253
                        former:
                          description: former is the one to which the Cluster goes back if the release fails.
                          type: string
                          maxLength: 253
                      x-kubernetes-map-type: atomic
                    kubernetesVersion:
                      description: kubernetesVersion is the number for a Cluster with nodes of kubeadm.
                      type: object
                      properties:
                        name:
                          description: name is its name. It is empty if the Cluster goes back to none.
                          type: string
                          maxLength: 253
                        former:
                          description: former is the one to which the Cluster goes back if the release fails.
                          type: string
                          maxLength: 253
                      x-kubernetes-map-type: atomic
                    startTime:
                      description: startTime is the time at which the update began.
                      type: string
                      format: date-time
                    endTime:
                      description: endTime is the time at which it ended.
                      type: string
                      format: date-time
                    result:
                      description: result says how it ended. Skipped means that the Cluster was unreachable, and is updated when it is back.
                      type: string
                      enum:
                        - Complete
                        - Failed
                        - Skipped
                    message:
                      description: message is a human-readable explanation of the result.
                      type: string
                      maxLength: 512
                    firstAttemptTime:
                      description: firstAttemptTime is the time at which an earlier update to the same versions began, if there was one. What has become unhealthy since then counts against the release.
                      type: string
                      format: date-time
                  required:
                    - name
                resolved:
                  description: resolved describes what kubernetesVersion, class and workers stand for.
                  type: object
                  properties:
                    observedGeneration:
                      description: observedGeneration is the metadata.generation that it was computed from.
                      type: integer
                      format: int64
                      minimum: 0
                    complete:
                      description: "complete says that the effective spec is known. Until then, the control plane isn't changed."
                      type: boolean
                    kubernetesVersion:
                      description: kubernetesVersion is the last number that was accepted and found.
                      type: string
                      maxLength: 63
                    packageVersion:
                      description: packageVersion is the name of the ClusterPackageVersion that it stands for.
                      type: string
                      maxLength: 253
                    namedPackageVersion:
                      description: namedPackageVersion is what spec.packageVersion named at that time.
                      type: string
                      maxLength: 253
                    class:
                      description: class is the name of the ClusterClass that is in force.
                      type: string
                      maxLength: 253
                    ownClass:
                      description: ownClass is the name of the last class that no release has given.
                      type: string
                      maxLength: 253
                    failedClass:
                      description: failedClass is the name of a class that was refused, or that a pool has rejected.
                      type: string
                      maxLength: 253
                    classSpec:
                      description: classSpec is a copy of the spec of the class in force.
                      type: object
                      maxProperties: 4
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-map-type: atomic
                    ownSettings:
                      description: "ownSettings is a copy of the Cluster's own settings. They stay in force while it names a class that it can't have."
                      type: object
                      maxProperties: 2
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-map-type: atomic
                    chosen:
                      description: chosen holds what endstate has chosen when the control plane was new.
                      type: object
                      properties:
                        pods:
                          description: pods is the address range of pods.
                          type: string
                          maxLength: 64
                        services:
                          description: services is the address range of Services.
                          type: string
                          maxLength: 64
                        exposure:
                          description: "exposure is the type of the API server's Service."
                          type: string
                          enum:
                            - LoadBalancer
                            - NodePort
                        host:
                          description: host is the address of the node ports.
                          type: string
                          maxLength: 253
                        port:
                          description: port is the node port of the API server.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 65535
                        tunnelPort:
                          description: tunnelPort is the port of the tunnel.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 65535
                        replicas:
                          description: replicas is the number of pods of each component except etcd.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 7
                        etcdReplicas:
                          description: etcdReplicas is the number of etcd members.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 5
                        priorityClassName:
                          description: priorityClassName is the PriorityClass of the pods.
                          type: string
                          maxLength: 253
                        etcdSize:
                          description: "etcdSize is the capacity of each member's volume."
                          type: string
                          maxLength: 16
                        components:
                          description: components holds the resources and flags that a large cluster needs.
                          type: object
                          maxProperties: 5
                          x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-map-type: atomic
                        addons:
                          description: addons lists the values of add-ons that a large cluster needs.
                          type: array
                          items:
                            description: ClusterAddon holds the settings of one add-on in one cluster.
                            type: object
                            maxProperties: 12
                            x-kubernetes-preserve-unknown-fields: true
                            x-kubernetes-map-type: atomic
                          maxItems: 4
                          x-kubernetes-list-type: atomic
                    sizedForNodes:
                      description: sizedForNodes is the number of nodes for which the sizes were chosen.
                      type: integer
                      format: int64
                      minimum: 0
                    occupiedPools:
                      description: occupiedPools lists the pools that have Machines.
                      type: array
                      items:
                        type: string
                        maxLength: 63
                      maxItems: 128
                      x-kubernetes-list-type: atomic
                    writtenPools:
                      description: writtenPools lists the pools whose MachineSets have all that the spec says.
                      type: array
                      items:
                        type: string
                        maxLength: 63
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                    lacking:
                      description: lacking names the version of Kubernetes that is being added to the catalog.
                      type: string
                      maxLength: 80
                    progress:
                      description: progress says what is under way. It is empty when all pools are as the spec says.
                      type: string
                      maxLength: 512
                    problem:
                      description: problem describes what needs a person. The condition Stalled repeats it.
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
                  x-kubernetes-map-type: atomic
                class:
                  description: class describes the rollout of the class that is in force.
                  type: object
                  properties:
                    name:
                      description: name is the name of the ClusterClass.
                      type: string
                      maxLength: 253
                    result:
                      description: result says how its rollout has ended. The condition Stalled has the cause of a failure.
                      type: string
                      enum:
                        - Complete
                        - Failed
                    time:
                      description: time is the time of the last change of the result.
                      type: string
                      format: date-time
                  x-kubernetes-map-type: atomic
                history:
                  description: history lists the last 20 upgrades and updates of the control plane, the newest last.
                  type: array
                  items:
                    description: Release describes one upgrade of the control plane.
                    type: object
                    properties:
                      packageVersion:
                        description: packageVersion is the name of the ClusterPackageVersion that was rolled out. For type Machines it is the MachinePackageVersion of kubeadm.
                        type: string
                        minLength: 1
                        maxLength: 253
                      settings:
                        description: "settings identifies the Cluster's own settings that were rolled out with it."
                        type: string
                        maxLength: 63
                      from:
                        description: from is the name of the ClusterPackageVersion that the control plane ran before. It is empty for the first version.
                        type: string
                        maxLength: 253
                      fieldManager:
                        description: fieldManager is the field manager that changed spec.packageVersion. It is empty when it is unknown.
                        type: string
                        maxLength: 128
                      startTime:
                        description: startTime is the time at which the upgrade began.
                        type: string
                        format: date-time
                      endTime:
                        description: endTime is the time at which the upgrade ended. It is empty while the upgrade is in progress.
                        type: string
                        format: date-time
                      result:
                        description: "result says how the upgrade ended: completed, rolled back, or superseded by another version. It is empty while the upgrade is in progress."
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
                    required:
                      - packageVersion
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "conditions lists the conditions of the Cluster: Ready, Reconciling, Stalled, Connected, RightsComplete, MachinesReady, Paused, Deleting, BackupProven and CommonFault. A Hosted control plane also has ControlPlaneReady, CertificatesReady, EtcdBackedUp, Undersized, AddonsReady and AddonsAvailable. It shares EtcdSpaceLow, SafeguardsOff and Encrypted with one on machines. A Cluster with a channelRef also has Subscribed."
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
              required:
                - phase
              default:
                observedGeneration: -1
                phase: Pending
          required:
            - spec
          x-kubernetes-validations:
            - rule: "size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')"
              message: "a Cluster's name is a label's value: at most 63 characters, no dots"
            - rule: "self.spec.controlPlane.type != 'Hosted' || size(self.metadata.name) <= 40"
              message: "a Hosted Cluster's name begins the names of its children: at most 40 characters"
            - rule: "!has(self.spec.workers) || self.spec.workers.all(w, has(w.machineSetName) || size(self.metadata.name) + size(w.name) < 50)"
              message: "the names of the Cluster and of a pool name a MachineSet, and may have 49 characters together: shorten one, or give machineSetName"
            - rule: "!has(oldSelf.spec.workers) || !has(oldSelf.status) || !has(oldSelf.status.resolved) || !has(oldSelf.status.resolved.occupiedPools) || oldSelf.spec.workers.all(o, !(o.name in oldSelf.status.resolved.occupiedPools) || (has(self.spec.workers) && self.spec.workers.exists(w, w.name == o.name && has(w.machineSetName) == has(o.machineSetName) && (!has(w.machineSetName) || w.machineSetName == o.machineSetName))))"
              message: "a pool that has machines can't be removed or renamed, since their hosts would be wiped: give it `replicas: 0` first, and wait until they are gone"
            - rule: "has(oldSelf.spec.clusterNetwork) || !has(self.spec.clusterNetwork) || !has(oldSelf.status) || !has(oldSelf.status.resolved) || !has(oldSelf.status.resolved.chosen) || [self.spec.clusterNetwork].all(n, [oldSelf.status.resolved.chosen].all(c, !has(n.serviceDomain) && (!has(n.pods) || (has(c.pods) && n.pods.cidrBlocks == [c.pods])) && (!has(n.services) || (has(c.services) && n.services.cidrBlocks == [c.services]))))"
              message: "clusterNetwork can't change: write the ranges of status.resolved.chosen, or create another Cluster"
            - rule: "[self.spec.controlPlane.?etcd.?replicas.orValue(0)].all(n, n == oldSelf.spec.controlPlane.?etcd.?replicas.orValue(0) || n >= oldSelf.?status.?controlPlane.?etcd.?replicas.orValue(6))"
              message: "etcd can only grow, and only after its creation: keep etcd.replicas, or write at least the number in status.controlPlane.etcd.replicas"
