# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: machines.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: Machine
    listKind: MachineList
    plural: machines
    singular: machine
    shortNames:
      - ema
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
          description: The Cluster that the Machine joins.
        - name: Host
          type: string
          jsonPath: ".status.hostRef.name"
          description: The Host that the Machine runs on.
        - name: Phase
          type: string
          jsonPath: ".status.phase"
          description: The phase of the Machine in its lifecycle.
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
          description: Whether the Machine is ready for pods.
        - name: Revision
          type: string
          jsonPath: ".metadata.labels.endstate\\.dev/revision"
          description: The revision that the Machine should have.
        - name: Operation
          type: string
          jsonPath: ".status.operation.type"
          description: The operation that is in progress on the Machine.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the Machine was created.
        - name: Waiting
          type: string
          jsonPath: ".status.blockedBy.reason"
          description: Why the Machine waits, for example for a permit of a budget.
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
          description: The reason of the Ready condition.
          priority: 1
        - name: Blocked by
          type: string
          jsonPath: ".status.blockedBy.message"
          description: What the Machine is waiting for.
          priority: 1
        - name: Domain
          type: string
          jsonPath: ".status.failureDomain"
          description: The failure domain of the Host.
          priority: 1
        - name: Node
          type: string
          jsonPath: ".status.nodeRef.name"
          description: "The name of the Machine's Node."
          priority: 1
        - name: Address
          type: string
          jsonPath: ".status.addresses[?(@.type==\"InternalIP\")].address"
          description: The internal IP address of the Machine.
          priority: 1
        - name: Signs
          type: string
          jsonPath: ".status.signs[*].type"
          description: What is wrong with the Machine.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: Machine is a worker of a cluster. It claims a Host, has packages installed on it, and joins it to the cluster as a Node.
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
              description: spec is the desired state of the Machine. If the Machine belongs to a MachineSet, the MachineSet writes it.
              type: object
              properties:
                clusterName:
                  description: "clusterName names the Cluster that the Machine joins, in the same namespace. It can't be changed."
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "clusterName can't change: delete the Machine and create another"
                hostName:
                  description: "hostName names the Host that the Machine must run on, in the same namespace. If it is not set, the Machine claims a free Host that hostSelector selects. It can't be changed once it is set."
                  type: string
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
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
                providerID:
                  description: "providerID is the spec.providerID that the Machine's Node must have. If it is not set, any value is accepted. It can't be changed once it is set."
                  type: string
                  maxLength: 512
                packages:
                  description: packages lists the packages that are installed on the host, in the order of installation.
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
                onDrainTimeout:
                  description: onDrainTimeout is what rollout.onDrainTimeout of a MachineSet is, for this Machine alone. Defaults to the value of its set, and without a set to Hold.
                  type: string
                  enum:
                    - Continue
                    - Hold
                    - Force
                paused:
                  description: paused tells endstate to stop all work on the Machine, including its deletion. The annotation endstate.dev/paused has the same effect. Defaults to false.
                  type: boolean
              required:
                - clusterName
              x-kubernetes-validations:
                - rule: "!has(oldSelf.hostName) || (has(self.hostName) && self.hostName == oldSelf.hostName)"
                  message: "hostName can't change once it is set: delete the Machine and create another"
                - rule: "!has(oldSelf.providerID) || (has(self.providerID) && self.providerID == oldSelf.providerID)"
                  message: "providerID can't change once it is set: delete the Machine and create another"
            status:
              description: status is the observed state of the Machine. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                phase:
                  description: "phase is a summary for people: Pending (has no Host), Provisioning (packages are being installed), Joining (the Node is not open for pods yet), Running, Updating, Draining, Deleting or Failed. Programs should read the conditions."
                  type: string
                  enum:
                    - Pending
                    - Provisioning
                    - Joining
                    - Running
                    - Updating
                    - Draining
                    - Deleting
                    - Failed
                operation:
                  description: operation is the operation that is in progress on the Machine. While it is set, no other operation starts. It is not set if there is none.
                  type: object
                  properties:
                    id:
                      description: id is the ID of the grant by which the change budgets have permitted the operation.
                      type: string
                      minLength: 1
                      maxLength: 64
                    type:
                      description: type is the kind of the operation. Repair with the owner cluster-info updates how the host reaches its cluster, and with the owner maintenance it drains the Node.
                      type: string
                      enum:
                        - Create
                        - Update
                        - Repair
                        - Reinstall
                        - Rollback
                        - Delete
                    owner:
                      description: "owner says what requested the operation: machineset, machine, user, repair, maintenance or cluster-info. A deletion always has the owner user."
                      type: string
                      maxLength: 63
                    revision:
                      description: revision is the revision that the operation brings the Machine to, or the ID of the order that a Repair gave. It is empty for a deletion.
                      type: string
                      maxLength: 63
                    attempt:
                      description: attempt counts the attempts of the same operation for the same revision, starting at 0.
                      type: integer
                      format: int64
                      minimum: 0
                    number:
                      description: number makes the id unique. It only rises, also if the status is lost. Without it, attempt is used.
                      type: integer
                      format: int64
                      minimum: 0
                    startTime:
                      description: startTime is the time when the operation was granted.
                      type: string
                      format: date-time
                    deadline:
                      description: "deadline is the time at which the operation fails if it has not succeeded. Time in which the cluster can't be reached does not count."
                      type: string
                      format: date-time
                    drainStartTime:
                      description: drainStartTime is the time when the drain of the Node began. It is not set if there is no drain.
                      type: string
                      format: date-time
                    nodeDeletionStartTime:
                      description: nodeDeletionStartTime is the time when a deletion, after the drain, began to free the host and to delete the Node. It is not set before that.
                      type: string
                      format: date-time
                    step:
                      description: step is the repair step that is carried out. It is set only if the owner is repair.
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
                    byBMC:
                      description: "byBMC says whether the step is carried out by the Host's baseboard management controller, because its agent is silent or can't do it. Defaults to false."
                      type: boolean
                    job:
                      description: job is the name of the Job that installs the host again. It is not set before that Job exists.
                      type: string
                      maxLength: 63
                    timeoutSeconds:
                      description: timeoutSeconds is the number of seconds that the deadline allows for a repair step, or for an update or a rollback without its drain and its reboot. The deadline moves when the Machine, its set or the step gets another timeout.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 604800
                    limits:
                      description: limits holds the time limits that an operation with a drain uses. They follow spec.deletion. One that is left out there keeps its value until the operation ends.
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
                    reboot:
                      description: reboot is true if the host is rebooted when it has installed the packages of this update or rollback. Defaults to false.
                      type: boolean
                  required:
                    - id
                    - type
                  x-kubernetes-map-type: atomic
                lastOperation:
                  description: lastOperation is the operation that ended last, with its result.
                  type: object
                  properties:
                    id:
                      description: id is the ID of the grant by which the change budgets had permitted the operation.
                      type: string
                      minLength: 1
                      maxLength: 64
                    type:
                      description: type is the kind of the operation.
                      type: string
                      enum:
                        - Create
                        - Update
                        - Repair
                        - Reinstall
                        - Rollback
                        - Delete
                    revision:
                      description: revision is the revision that the operation should have brought the Machine to. It is empty for a deletion.
                      type: string
                      maxLength: 63
                    attempt:
                      description: attempt counts the attempts of the same operation for the same revision, starting at 0.
                      type: integer
                      format: int64
                      minimum: 0
                    number:
                      description: number makes the id unique. It only rises, also if the status is lost. Without it, attempt is used.
                      type: integer
                      format: int64
                      minimum: 0
                    result:
                      description: result is the result of the operation. Lost means that the host failed in the meantime, which does not count against the revision. Superseded means that another operation replaced it.
                      type: string
                      enum:
                        - Succeeded
                        - Failed
                        - Lost
                        - Superseded
                    reason:
                      description: reason is the cause as one CamelCase word. docs/runbook has a page for each reason.
                      type: string
                      maxLength: 128
                    message:
                      description: message is a human-readable explanation of the result.
                      type: string
                      maxLength: 1024
                    startTime:
                      description: startTime is the time when the operation was granted.
                      type: string
                      format: date-time
                    endTime:
                      description: endTime is the time when the operation ended.
                      type: string
                      format: date-time
                  required:
                    - id
                    - type
                    - result
                  x-kubernetes-map-type: atomic
                blockedBy:
                  description: blockedBy says what the Machine is waiting for, for example a ChangeBudget or a Pod. It is not set if nothing blocks the Machine.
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
                revision:
                  description: "revision is the revision that the Machine has reached. It is set when the host's agent has seen that revision, no operation is in progress and nothing has failed. Rollouts count Machines by this field."
                  type: string
                  maxLength: 63
                hostRef:
                  description: hostRef refers to the Host that the Machine runs on, in the same namespace.
                  type: object
                  properties:
                    name:
                      description: name is the name of the object.
                      type: string
                      minLength: 1
                      maxLength: 253
                    uid:
                      description: uid is the UID of the object. Another object of the same name has a different UID. It is empty if it is not known yet.
                      type: string
                      maxLength: 64
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                hostAddress:
                  description: "hostAddress is the Host's spec.address as the Machine has last followed it. If the Host has another one, it was edited, and that has not reached the host yet."
                  type: string
                  maxLength: 253
                hostGeneration:
                  description: hostGeneration is the metadata.generation of the Host for which the condition Maintenance was last found to be True. It is set only during a maintenance.
                  type: integer
                  format: int64
                  minimum: 0
                nodeRef:
                  description: "nodeRef refers to the Machine's Node in its cluster. It is set when the Node is opened for pods for the first time."
                  type: object
                  properties:
                    name:
                      description: name is the name of the object.
                      type: string
                      minLength: 1
                      maxLength: 253
                    uid:
                      description: uid is the UID of the object. Another object of the same name has a different UID. It is empty if it is not known yet.
                      type: string
                      maxLength: 64
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                owned:
                  description: owned lists the labels and taints that endstate has set on the Node. endstate removes no others. It is not set if there are none.
                  type: object
                  properties:
                    labels:
                      description: labels lists the keys of the labels that endstate has set on the Node.
                      type: array
                      items:
                        type: string
                        maxLength: 317
                      maxItems: 64
                      x-kubernetes-list-type: set
                    taints:
                      description: taints lists the taints that endstate has set on the Node.
                      type: array
                      items:
                        description: OwnedTaint identifies a taint that endstate has set on a Node.
                        type: object
                        properties:
                          key:
                            description: key is the key of the taint.
                            type: string
                            minLength: 1
                            maxLength: 317
                          effect:
                            description: "effect is the effect of the taint on pods that don't tolerate it."
                            type: string
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                        required:
                          - key
                          - effect
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                    cordon:
                      description: cordon says whether endstate has set spec.unschedulable of the Node, for a drain. Defaults to false.
                      type: boolean
                failureDomain:
                  description: failureDomain is the location of the Host, as <idc>/<rack>. Rollouts spread updates over failure domains, and budgets can limit changes in each of them.
                  type: string
                  maxLength: 256
                bootID:
                  description: bootID identifies the boot of the Host that was seen last. It changes with every reboot.
                  type: string
                  maxLength: 64
                restarts:
                  description: restarts counts the reboots of the Host that endstate did not cause, since the Machine reached its current revision.
                  type: integer
                  format: int64
                  minimum: 0
                addresses:
                  description: addresses lists the addresses of the Machine, copied from the status of its Node. At most 32 are kept.
                  type: array
                  items:
                    description: MachineAddress is an address of a Machine.
                    type: object
                    properties:
                      type:
                        description: "type is the type of the address: Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS."
                        type: string
                        minLength: 1
                        maxLength: 63
                      address:
                        description: address is the IP address, host name or DNS name.
                        type: string
                        minLength: 1
                        maxLength: 256
                    required:
                      - type
                      - address
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                packages:
                  description: "packages lists the state of each package: the desired version, the installed version and the progress of the installation."
                  type: array
                  items:
                    description: MachinePackageStatus is the state of one package of a Machine.
                    type: object
                    properties:
                      name:
                        description: "name is the name of the package's slot in spec.packages."
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      desired:
                        description: desired identifies the version that should be installed. It is not set if the MachinePackageVersion does not exist.
                        type: object
                        properties:
                          name:
                            description: name is the name of the MachinePackageVersion.
                            type: string
                            minLength: 1
                            maxLength: 253
                          uid:
                            description: uid is the UID of the MachinePackageVersion.
                            type: string
                            maxLength: 64
                          digest:
                            description: digest is a hash of the spec of the MachinePackageVersion. It is empty until the version is assigned to the host.
                            type: string
                            maxLength: 64
                        required:
                          - name
                      actual:
                        description: actual identifies the version that is installed. It is not set if none is installed or if that is not known.
                        type: object
                        properties:
                          name:
                            description: name is the name of the MachinePackageVersion.
                            type: string
                            minLength: 1
                            maxLength: 253
                          uid:
                            description: uid is the UID of the MachinePackageVersion.
                            type: string
                            maxLength: 64
                          digest:
                            description: digest is a hash of the spec of the MachinePackageVersion. It is empty until the version is assigned to the host.
                            type: string
                            maxLength: 64
                        required:
                          - name
                      state:
                        description: "state is the state of the package: Pending, Prefetched (downloaded), Waiting (for a permit, the host's agent or another package), Applying, Probing, Ready, Failed, Drifted (changed on the host and being restored) or Unknown (the agent is silent)."
                        type: string
                        enum:
                          - Pending
                          - Prefetched
                          - Waiting
                          - Applying
                          - Probing
                          - Ready
                          - Failed
                          - Drifted
                          - Unknown
                      reason:
                        description: reason is the cause of the state as one CamelCase word. It is empty if there is nothing to explain.
                        type: string
                        maxLength: 128
                      message:
                        description: message is a human-readable explanation of the state.
                        type: string
                        maxLength: 1024
                      attempts:
                        description: attempts counts how often the host has tried to install the desired version.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - name
                      - state
                    x-kubernetes-map-type: atomic
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                signs:
                  description: signs lists what is wrong with the Machine, as RepairPolicies see it. It is empty while nothing is wrong. At most 16 symptoms are kept, first those that a RepairPolicy names.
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
                omittedSigns:
                  description: omittedSigns is the highest number of further symptoms that had no place in signs since that list was last complete. It is not set while the list is complete.
                  type: integer
                  format: int64
                  minimum: 0
                repairs:
                  description: repairs lists the last 10 Repairs whose orders the Machine has carried out, the newest last. The limits of RepairPolicies count them, also if they were deleted.
                  type: array
                  items:
                    description: RepairTrace records that a Machine has carried out an order of a Repair.
                    type: object
                    properties:
                      name:
                        description: name is the name of the Repair.
                        type: string
                        minLength: 1
                        maxLength: 253
                      uid:
                        description: uid is the UID of the Repair.
                        type: string
                        maxLength: 64
                      time:
                        description: time is the time when the Machine began the last order of that Repair.
                        type: string
                        format: date-time
                    required:
                      - name
                  maxItems: 10
                  x-kubernetes-list-type: atomic
                lastOrder:
                  description: lastOrder is the order of a Repair that ended last while the Machine had not been in service. lastOperation then keeps the result of the creation.
                  type: object
                  properties:
                    id:
                      description: id is the ID of the grant by which the change budgets had permitted the operation.
                      type: string
                      minLength: 1
                      maxLength: 64
                    type:
                      description: type is the kind of the operation.
                      type: string
                      enum:
                        - Create
                        - Update
                        - Repair
                        - Reinstall
                        - Rollback
                        - Delete
                    revision:
                      description: revision is the revision that the operation should have brought the Machine to. It is empty for a deletion.
                      type: string
                      maxLength: 63
                    attempt:
                      description: attempt counts the attempts of the same operation for the same revision, starting at 0.
                      type: integer
                      format: int64
                      minimum: 0
                    number:
                      description: number makes the id unique. It only rises, also if the status is lost. Without it, attempt is used.
                      type: integer
                      format: int64
                      minimum: 0
                    result:
                      description: result is the result of the operation. Lost means that the host failed in the meantime, which does not count against the revision. Superseded means that another operation replaced it.
                      type: string
                      enum:
                        - Succeeded
                        - Failed
                        - Lost
                        - Superseded
                    reason:
                      description: reason is the cause as one CamelCase word. docs/runbook has a page for each reason.
                      type: string
                      maxLength: 128
                    message:
                      description: message is a human-readable explanation of the result.
                      type: string
                      maxLength: 1024
                    startTime:
                      description: startTime is the time when the operation was granted.
                      type: string
                      format: date-time
                    endTime:
                      description: endTime is the time when the operation ended.
                      type: string
                      format: date-time
                  required:
                    - id
                    - type
                    - result
                recoveries:
                  description: "recoveries lists the last times when all symptoms had gone. If there are 5 within 30 minutes, the Machine has the symptom Flapping. Symptoms that end with an update or its rollback don't count, and neither does the replacement of a readiness gate's pod."
                  type: array
                  items:
                    type: string
                    format: date-time
                  maxItems: 5
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "conditions lists the conditions of the Machine: Ready, Reconciling, Stalled, HostClaimed, AgentAlive, PackagesReady, NodeReady, SchedulingOpen and one for each readiness gate. Others, such as Drained, Maintenance, Deleting and Paused, are set only while they apply."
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
                    x-kubernetes-map-type: atomic
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                assignmentSequence:
                  description: "assignmentSequence is the highest spec.sequence that the Machine's HostAssignment has had. An assignment with a lower one was restored from a backup, and is written again."
                  type: integer
                  format: int64
                  minimum: 0
              required:
                - phase
              default:
                observedGeneration: -1
                phase: Pending
          required:
            - spec
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: "a Machine's name is a label's value and must be at most 63 characters"
            - rule: "!has(self.spec.hostName) || has(oldSelf.spec.hostName) || !has(self.status) || !has(self.status.hostRef) || self.status.hostRef.name == self.spec.hostName"
              message: "the Machine runs on another Host than spec.hostName names, and doesn't move: delete the Machine and create another"
