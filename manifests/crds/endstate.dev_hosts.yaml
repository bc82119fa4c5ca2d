# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: hosts.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: Host
    listKind: HostList
    plural: hosts
    singular: host
    shortNames:
      - eho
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
          description: The phase of the Host.
        - name: Consumer
          type: string
          jsonPath: ".spec.consumerRef.name"
          description: The Machine that uses the Host.
        - name: Address
          type: string
          jsonPath: ".spec.address"
          description: The IP address or DNS name of the Host.
        - name: IDC
          type: string
          jsonPath: ".spec.hardware.idc"
          description: The data center of the Host.
        - name: Rack
          type: string
          jsonPath: ".spec.hardware.rack"
          description: The rack of the Host.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the Host was created.
        - name: Consumer namespace
          type: string
          jsonPath: ".spec.consumerRef.namespace"
          description: The namespace of the Machine that uses the Host.
          priority: 1
        - name: Agent
          type: string
          jsonPath: ".status.agent.version"
          description: The version of the agent on the Host.
          priority: 1
        - name: Maintenance
          type: string
          jsonPath: ".spec.maintenance.reason"
          description: Why the Host is in maintenance.
          priority: 1
        - name: Serial
          type: string
          jsonPath: ".spec.hardware.serialNumber"
          description: "The manufacturer's serial number."
          priority: 1
        - name: Orphaned
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Orphaned\")].reason"
          description: Why the Host is claimed although its Machine is gone.
        - name: Problem
          type: string
          jsonPath: ".status.problem"
          description: What is wrong with the server.
        - name: Quarantined
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Quarantined\")].status"
          description: Whether the Host is in quarantine.
          priority: 1
        - name: BMC
          type: string
          jsonPath: ".status.bmc.check.reason"
          description: "The result of the check of the Host's BMC."
          priority: 1
        - name: Further maintenance
          type: string
          jsonPath: ".spec.maintenances[0].reason"
          description: "The first of the Host's further maintenances."
          priority: 1
        - name: Enrolment
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Enrolled\")].reason"
          description: How far the enrolment of the Host is.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: Host is a physical or virtual machine that a Machine can claim.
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
              description: spec describes the Host and refers to the Machine that uses it.
              type: object
              properties:
                address:
                  description: "address is the IP address or DNS name of the Host. An IP address is also allowed in the serving certificate of the Host's kubelet. A new address is an update of the Machine that uses the Host."
                  type: string
                  minLength: 1
                  maxLength: 253
                  pattern: "^([0-9A-Fa-f:.]+|[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)$"
                network:
                  description: network names the network in which address is unique, if separate networks use the same addresses. Hosts with the same address and network are one server, in whichever namespaces they are, and only one of them can be enrolled. All Hosts without it are in one network.
                  type: string
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                nodeName:
                  description: "nodeName is the name of the Host's Node, for example a name with dots that an adopted Node has. It can't be changed while a Machine uses the Host. Defaults to the name of the Host."
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                hardware:
                  description: hardware describes the hardware of the Host and its location.
                  type: object
                  properties:
                    idc:
                      description: idc is the name of the data center. Together with rack it is the failure domain of the Host.
                      type: string
                      maxLength: 63
                    room:
                      description: room is the name of the room in the data center. It is for information only.
                      type: string
                      maxLength: 63
                    rack:
                      description: rack is the name of the rack. Together with idc it is the failure domain of the Host.
                      type: string
                      maxLength: 63
                    serialNumber:
                      description: "serialNumber is the manufacturer's serial number. If it is set, the Host's baseboard management controller is used only if it reports the same number."
                      type: string
                      maxLength: 128
                    vendor:
                      description: vendor is the name of the manufacturer. It is for information only.
                      type: string
                      maxLength: 63
                    model:
                      description: "model is the manufacturer's name of the model. It is for information only."
                      type: string
                      maxLength: 128
                driver:
                  description: driver names the driver of the Host. No controller uses it; bmc says how its power is switched.
                  type: string
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                consumerRef:
                  description: consumerRef refers to the Machine that uses the Host. It is not set if the Host is free. It is written by endstate.
                  type: object
                  properties:
                    kind:
                      description: kind is the kind of the object that uses the Host. It is always Machine.
                      type: string
                      minLength: 1
                      maxLength: 63
                    namespace:
                      description: namespace is the namespace of the Machine. Only a Machine in the namespace of the Host can use it.
                      type: string
                      maxLength: 63
                    name:
                      description: name is the name of the Machine.
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    uid:
                      description: uid is the UID of the Machine. The Host belongs to the Machine with this UID, not to another one of the same name.
                      type: string
                      minLength: 1
                      maxLength: 64
                  required:
                    - kind
                    - name
                    - uid
                maintenance:
                  description: "maintenance marks the Host as in maintenance, so that no Machine claims it. A Machine that already uses the Host is not updated, rebooted or repaired. Its reason can't be changed, so that nobody replaces the maintenance of somebody else."
                  type: object
                  properties:
                    drain:
                      description: "drain says whether the Host's Node is drained, within the change budgets, and kept closed. That drain never overrides a PodDisruptionBudget. Defaults to true."
                      type: boolean
                    reason:
                      description: reason is a human-readable explanation of why the Host is in maintenance. It tells the maintenances of a Host apart.
                      type: string
                      minLength: 1
                      maxLength: 256
                    owner:
                      description: owner names the person or team that does the maintenance. It is for information only.
                      type: string
                      maxLength: 128
                    startedBy:
                      description: "startedBy is the user who has run `kubectl endstate maintenance start`. Other users must name the reason to end the maintenance."
                      type: string
                      maxLength: 256
                    requestTime:
                      description: requestTime is the time when that command has last asked for the maintenance. Each request makes endstate check again that the Node is drained.
                      type: string
                      format: date-time
                  required:
                    - reason
                  x-kubernetes-validations:
                    - rule: self.reason == oldSelf.reason
                      message: "the Host is in a maintenance with another reason: end that first, or add yours with `kubectl endstate maintenance start`"
                maintenances:
                  description: "maintenances lists further maintenances, which were begun while the Host was in one. It is written by `kubectl endstate maintenance` and by endstate. The Host is in maintenance until this list is empty and maintenance is not set."
                  type: array
                  items:
                    description: Maintenance says that people are working on a Host. It is not claimed, updated, rebooted or repaired meanwhile.
                    type: object
                    properties:
                      drain:
                        description: "drain says whether the Host's Node is drained, within the change budgets, and kept closed. That drain never overrides a PodDisruptionBudget. Defaults to true."
                        type: boolean
                      reason:
                        description: reason is a human-readable explanation of why the Host is in maintenance. It tells the maintenances of a Host apart.
                        type: string
                        minLength: 1
                        maxLength: 256
                      owner:
                        description: owner names the person or team that does the maintenance. It is for information only.
                        type: string
                        maxLength: 128
                      startedBy:
                        description: "startedBy is the user who has run `kubectl endstate maintenance start`. Other users must name the reason to end the maintenance."
                        type: string
                        maxLength: 256
                      requestTime:
                        description: requestTime is the time when that command has last asked for the maintenance. Each request makes endstate check again that the Node is drained.
                        type: string
                        format: date-time
                    required:
                      - reason
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - reason
                bmc:
                  description: bmc describes how the power of the Host is switched. If it is not set, repairs that need this ask a person to do it.
                  type: object
                  properties:
                    address:
                      description: "address is the base URL of the BMC, without /redfish/v1. The operator's flag --bmc-ranges must allow it. It must begin with https://, unless the BMC is on the same host as endstate."
                      type: string
                      minLength: 1
                      maxLength: 512
                      pattern: "^https?://[^ /@]+$"
                    systemID:
                      description: "systemID is the ID of the Host in the BMC's collection of systems. If it is not set, the system with the Host's serial number or UUID is used. It is required if the BMC has more than 16 systems."
                      type: string
                      maxLength: 128
                      pattern: "^[-A-Za-z0-9_.]*$"
                    secretRef:
                      description: "secretRef refers to a Secret in the same namespace that has the keys `username` and `password`. If it is not set, requests are sent without credentials."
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
                    caRef:
                      description: "caRef refers to a ConfigMap in the same namespace that has CA certificates under the key `ca.crt`. If it is not set, the CA certificates of endstate's own system are used."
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
                    insecureSkipTLSVerify:
                      description: "insecureSkipTLSVerify says that the BMC's certificate is not checked. Anyone on the network between endstate and the BMC can then read the password. Defaults to false."
                      type: boolean
                    timeoutSeconds:
                      description: timeoutSeconds limits how many seconds endstate waits for an answer. Defaults to 60.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 300
                  required:
                    - address
                installerRef:
                  description: "installerRef names a suspended CronJob in the Host's namespace. The repair step Reinstall and `kubectl endstate hosts install` run one Job of its template. If it is not set, Reinstall lets the BMC start the Host from the network."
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
                - address
              x-kubernetes-validations:
                - rule: "!has(oldSelf.consumerRef) || (has(self.nodeName) ? has(oldSelf.nodeName) && self.nodeName == oldSelf.nodeName : !has(oldSelf.nodeName))"
                  message: "nodeName can't change while a Machine uses the Host"
            status:
              description: status is the observed state of the Host. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from. endstate does not set it in this version.
                  type: integer
                  format: int64
                  minimum: 0
                identity:
                  description: identity counts the enrolments of the Host. Certificates from an earlier enrolment have no rights. If it is not set, it counts as 0.
                  type: integer
                  format: int64
                  minimum: 0
                phase:
                  description: "phase is the phase of the Host, whether a Machine uses it or not: Registered (not enrolled yet), Ready, Maintenance or Failed (for example because it was not cleaned up). Only a Ready Host can be claimed."
                  type: string
                  enum:
                    - Registered
                    - Ready
                    - Maintenance
                    - Failed
                agent:
                  description: agent describes the agent on the Host, as it reported itself last.
                  type: object
                  properties:
                    version:
                      description: version is the version of the agent.
                      type: string
                      maxLength: 63
                    bootID:
                      description: "bootID is the kernel's ID of the current boot of the Host. It changes with every reboot."
                      type: string
                      maxLength: 64
                    systemUUID:
                      description: "systemUUID is the UUID of the Host's hardware, as its firmware gives it."
                      type: string
                      maxLength: 64
                    kernelVersion:
                      description: kernelVersion is the release of the running kernel.
                      type: string
                      maxLength: 128
                    certificate:
                      description: certificate describes the certificate of the agent or of the kubelet that expires first.
                      type: object
                      properties:
                        notBefore:
                          description: notBefore is the time from which the certificate is valid.
                          type: string
                          format: date-time
                        notAfter:
                          description: notAfter is the time at which the certificate expires.
                          type: string
                          format: date-time
                bmc:
                  description: bmc is what endstate knows from the BMC of the Host. It is not set before the BMC was asked.
                  type: object
                  properties:
                    power:
                      description: "power is the power state that the BMC reported last: Unknown, On, Off or Changing."
                      type: string
                      enum:
                        - Unknown
                        - "On"
                        - "Off"
                        - Changing
                    operationID:
                      description: "operationID is the ID of the Machine's operation that the BMC carries out or carried out last."
                      type: string
                      maxLength: 64
                    result:
                      description: result is the result of that operation. It is not set while the operation is in progress.
                      type: string
                      enum:
                        - Done
                        - Failed
                    reason:
                      description: "reason is a CamelCase word that says why the BMC can't be used, or why the operation failed. docs/runbook has a page for each."
                      type: string
                      maxLength: 128
                    message:
                      description: message is a human-readable explanation of the reason.
                      type: string
                      maxLength: 1024
                    requests:
                      description: requests counts the requests to switch the power in that operation. Each is counted before it is sent. If it is not set, there was none.
                      type: integer
                      format: int64
                      minimum: 0
                    offRefusedTime:
                      description: offRefusedTime is the time when the BMC refused to switch the Host off in that operation, while it reported that the power was off already.
                      type: string
                      format: date-time
                    offTime:
                      description: offTime is the time when the power was first read as Off in that operation.
                      type: string
                      format: date-time
                    offAgainTime:
                      description: offAgainTime is the time when the power was read as Off again, at least 10 seconds later. Only then the Host counts as switched off.
                      type: string
                      format: date-time
                    bootRequests:
                      description: bootRequests counts the requests to set or to clear the boot from the network in that operation. Each is counted before it is sent. If it is not set, there was none.
                      type: integer
                      format: int64
                      minimum: 0
                    networkBoot:
                      description: networkBoot is true if the Host is switched on to boot from the network in that operation, and false if that was given up. It is not set before this is decided.
                      type: boolean
                    onDueTime:
                      description: onDueTime is the time since which endstate may have switched the Host off, and has to switch it on again. It stays when the operation ends, until the power is read as On.
                      type: string
                      format: date-time
                    health:
                      description: "health is Warning or Critical if the BMC's summary of the server says so. It is only shown, because vendors differ in what they count."
                      type: string
                      maxLength: 16
                    check:
                      description: check is the result of the check of spec.bmc. It is not set before the first check.
                      type: object
                      properties:
                        reason:
                          description: reason is Ready if the BMC accepts the login, belongs to the Host and offers to switch its power. Otherwise it is a CamelCase word that says what is wrong. docs/runbook has a page for each.
                          type: string
                          maxLength: 128
                        message:
                          description: message is a human-readable explanation of the reason.
                          type: string
                          maxLength: 1024
                        digest:
                          description: digest identifies the settings that were checked. If they change, the BMC is checked again.
                          type: string
                          maxLength: 64
                        time:
                          description: time is the time when the check first had this result.
                          type: string
                          format: date-time
                  required:
                    - power
                capacity:
                  description: capacity holds the resources of the Host as quantities, for example cpu and memory. endstate.dev/free-disk is the number of bytes that are free where packages are stored.
                  type: object
                  additionalProperties:
                    type: string
                    maxLength: 32
                  maxProperties: 32
                parts:
                  description: parts lists the hardware that the Host should have. If it has less, the condition PartLost says so.
                  type: object
                  properties:
                    processors:
                      description: processors counts the logical processors. It is 0 if that is not known.
                      type: integer
                      format: int64
                      minimum: 0
                    memoryMiB:
                      description: memoryMiB is the size of the memory in MiB. It is 0 if that is not known.
                      type: integer
                      format: int64
                      minimum: 0
                    disks:
                      description: "disks lists the server's own disks by their serial numbers, or by their sizes if they have none."
                      type: array
                      items:
                        type: string
                        maxLength: 128
                      maxItems: 128
                      x-kubernetes-list-type: atomic
                    links:
                      description: links lists the network adapters by their PCI addresses.
                      type: array
                      items:
                        type: string
                        maxLength: 128
                      maxItems: 128
                      x-kubernetes-list-type: atomic
                crashes:
                  description: "crashes is the agent's count of boots without a shutdown, as far as history has them."
                  type: integer
                  format: int64
                  minimum: 0
                problem:
                  description: problem is the reason of what is wrong with the server, for example AgentSilent, also if its Machine or its Node reports that. It is empty if nothing is known to be wrong.
                  type: string
                  maxLength: 128
                noBootOnce:
                  description: "noBootOnce says why the host can't boot a new kernel just once. It is not set if the host can, or if that is not known."
                  type: string
                  maxLength: 256
                history:
                  description: history lists the last 32 crashes, hardware faults and repairs of the Host, the newest last.
                  type: array
                  items:
                    description: HostEvent is an entry in the history of a Host.
                    type: object
                    properties:
                      type:
                        description: type is Crash, Repair, RequestedRepair, Accepted, or the type of a symptom that has begun.
                        type: string
                        minLength: 1
                        maxLength: 63
                      message:
                        description: message is a human-readable explanation of the entry.
                        type: string
                        maxLength: 512
                      time:
                        description: time is the time when endstate learned of it.
                        type: string
                        format: date-time
                    required:
                      - type
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "conditions lists the conditions of the Host: Installing, Enrolled, TokenOpen, Joined, AgentAlive, Wiped, Orphaned, Quarantined, HardwareFailed, HardwareDegraded, PartLost and RepeatedFailures. Each of them is set only if it applies. No Machine claims a Host while Quarantined, HardwareFailed or PartLost is True, or AgentAlive is Unknown."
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
            - spec
          x-kubernetes-validations:
            - rule: "size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')"
              message: "a Host's name is its Node's name and a label's value: at most 63 characters, no dots"
