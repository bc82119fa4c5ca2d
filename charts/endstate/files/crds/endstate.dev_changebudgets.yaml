# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: changebudgets.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: ChangeBudget
    listKind: ChangeBudgetList
    plural: changebudgets
    singular: changebudget
    shortNames:
      - ecb
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Max unavailable
          type: string
          jsonPath: ".spec.maxUnavailable"
          description: The number or percentage of Machines that may be unavailable.
        - name: Limits
          type: string
          jsonPath: ".spec.limits[*].name"
          description: The names of the limits.
        - name: Breakers
          type: string
          jsonPath: ".status.breakers[?(@.state!=\"Closed\")].cluster"
          description: The Clusters whose breaker is Open or HalfOpen.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the ChangeBudget was created.
        - name: In flight
          type: string
          jsonPath: ".status.usage[*].inFlight"
          description: The number of operations in progress, for each limit.
          priority: 1
        - name: Schedules
          type: string
          jsonPath: ".spec.schedules[*].name"
          description: The names of the schedules.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: ChangeBudget limits how much may change at the same time in the Clusters that it selects, whatever causes the changes.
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
              description: spec defines how much may change at the same time.
              type: object
              properties:
                clusterSelector:
                  description: clusterSelector selects the Clusters that the budget applies to, by their labels. If it is empty, the budget applies to all Clusters.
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
                maxUnavailable:
                  description: maxUnavailable limits how many Machines of each selected Cluster may be unavailable at the same time, whatever the cause. It is a number, or a percentage of the Machines in service, rounded down but at least 1. If it is not set, this budget does not limit them.
                  x-kubernetes-int-or-string: true
                  anyOf:
                    - type: integer
                    - type: string
                  minimum: 0
                  maximum: 100000
                  maxLength: 4
                  pattern: "^(100|[1-9]?[0-9])%$"
                limits:
                  description: limits lists limits for operations that are in progress or begin in a period of time. Each selected Cluster is counted separately.
                  type: array
                  items:
                    description: BudgetLimit limits how many operations may be in progress at the same time, or may begin in a period of time.
                    type: object
                    properties:
                      name:
                        description: name is the name of the limit. It is shown when the limit blocks an operation.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      operations:
                        description: operations lists the kinds of operations that the limit counts.
                        type: array
                        items:
                          type: string
                          enum:
                            - MachineCreate
                            - MachineUpdate
                            - MachineRollback
                            - MachineRepair
                            - MachineReinstall
                            - MachineDelete
                            - CloseScheduling
                            - ControlPlaneUpdate
                            - ControlPlaneRollback
                            - CertificateRotation
                            - Teardown
                            - ControlPlaneRepair
                        minItems: 1
                        maxItems: 12
                        x-kubernetes-list-type: set
                      scope:
                        description: "scope says which operations are counted together. Cluster: all operations in a cluster. FailureDomain: the operations in each failure domain of a cluster. Defaults to Cluster."
                        type: string
                        enum:
                          - Cluster
                          - FailureDomain
                      windows:
                        description: windows lists sliding windows of time, each with the number of operations that may begin in it. All of them apply. Rollbacks and certificate rotations are counted but never blocked. If it is empty, only maxConcurrent applies.
                        type: array
                        items:
                          description: BudgetWindow limits how many operations may begin in a sliding window of time.
                          type: object
                          properties:
                            durationSeconds:
                              description: durationSeconds is the length of the window, in seconds.
                              type: integer
                              format: int64
                              minimum: 1
                              maximum: 604800
                            max:
                              description: max is the number of operations that may begin in any period of that length. 0 allows none.
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 1000000
                          required:
                            - durationSeconds
                            - max
                        maxItems: 8
                        x-kubernetes-list-type: atomic
                        x-kubernetes-validations:
                          - rule: self.all(w, self.exists_one(o, o.durationSeconds == w.durationSeconds))
                            message: "two windows have the same durationSeconds: keep one of them"
                      maxConcurrent:
                        description: maxConcurrent limits how many operations may be in progress at the same time. It is a number, or a percentage of the Machines in the scope, rounded up. If it is not set, only windows apply.
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        minimum: 0
                        maximum: 100000
                        maxLength: 4
                        pattern: "^(100|[1-9]?[0-9])%$"
                    required:
                      - name
                      - operations
                    x-kubernetes-validations:
                      - rule: "(has(self.windows) && size(self.windows) > 0) || has(self.maxConcurrent)"
                        message: "a limit needs windows or maxConcurrent: without them it limits nothing"
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                schedules:
                  description: schedules lists times at which operations may or may not start. If it is empty, they may start at any time.
                  type: array
                  items:
                    description: BudgetSchedule defines times at which operations may or may not start. It never blocks rollbacks and certificate rotations.
                    type: object
                    properties:
                      name:
                        description: name is the name of the schedule. It is shown when the schedule blocks an operation.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      type:
                        description: "type says what the schedule does. Allow: the operations may start only while it, or another schedule of type Allow that lists them, is active. Deny: the operations may not start while it is active."
                        type: string
                        enum:
                          - Allow
                          - Deny
                      cron:
                        description: "cron says when the schedule becomes active. It has the five fields of crontab: minute, hour, day of month, month and day of week."
                        type: string
                        minLength: 9
                        maxLength: 128
                        pattern: "^[^ ]+( [^ ]+){4}$"
                      timeZone:
                        description: timeZone is the IANA name of the time zone of cron, for example Europe/Berlin. Defaults to UTC.
                        type: string
                        maxLength: 64
                      durationSeconds:
                        description: durationSeconds is the number of seconds that the schedule stays active each time.
                        type: integer
                        format: int64
                        minimum: 60
                        maximum: 604800
                      operations:
                        description: operations lists the kinds of operations that the schedule applies to.
                        type: array
                        items:
                          type: string
                          enum:
                            - MachineCreate
                            - MachineUpdate
                            - MachineRollback
                            - MachineRepair
                            - MachineReinstall
                            - MachineDelete
                            - CloseScheduling
                            - ControlPlaneUpdate
                            - ControlPlaneRollback
                            - CertificateRotation
                            - Teardown
                            - ControlPlaneRepair
                        minItems: 1
                        maxItems: 12
                        x-kubernetes-list-type: set
                    required:
                      - name
                      - type
                      - cron
                      - durationSeconds
                      - operations
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                breaker:
                  description: breaker defines when changes in a cluster are stopped because the cluster gets worse. If it is not set, they are not stopped.
                  type: object
                  properties:
                    checks:
                      description: checks lists queries to metric sources in the namespace of the Cluster. The breaker opens when one of them fails. A check without a recent and clear answer blocks changes, but does not open the breaker.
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
                    failures:
                      description: failures limits how many operations on Machines may fail in a period of time. The breaker opens when more fail. If it is not set, failures do not open the breaker.
                      type: object
                      properties:
                        max:
                          description: max is the number of operations that may fail in the window. If more fail, the breaker opens.
                          type: integer
                          format: int64
                          minimum: 0
                          maximum: 100000
                        durationSeconds:
                          description: durationSeconds is the length of the window, in seconds.
                          type: integer
                          format: int64
                          minimum: 1
                          maximum: 604800
                      required:
                        - max
                        - durationSeconds
                    reset:
                      description: "reset says how an open breaker is closed. Manual: by the annotation endstate.dev/reset-breaker on the ChangeBudget, with the value <namespace>/<cluster>. Automatic: after cooldownSeconds and some successful trials. Defaults to Manual."
                      type: string
                      enum:
                        - Manual
                        - Automatic
                    cooldownSeconds:
                      description: cooldownSeconds is the number of seconds after which an open breaker with reset Automatic becomes HalfOpen. It stays open while a check fails. Defaults to 600.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 604800
                    trials:
                      description: trials is the number of operations that a HalfOpen breaker allows. If all of them succeed, the breaker closes. If one of them fails, it opens again. Defaults to 1.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 1000
            status:
              description: status is a summary of how much of the budget is used. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                liveClusters:
                  description: liveClusters is the number of selected Clusters that have Machines. While there are any, the ChangeBudget is protected from deletion. It is not set if there are none.
                  type: integer
                  format: int64
                  minimum: 0
                usage:
                  description: usage lists the usage of each limit in the first 64 selected Clusters.
                  type: array
                  items:
                    description: LimitUsage is the current usage of one limit in one Cluster.
                    type: object
                    properties:
                      cluster:
                        description: cluster names the Cluster, as <namespace>/<name>.
                        type: string
                        minLength: 1
                        maxLength: 317
                      limit:
                        description: limit names the limit in spec.limits.
                        type: string
                        minLength: 1
                        maxLength: 63
                      inFlight:
                        description: inFlight is the number of operations that are in progress.
                        type: integer
                        format: int64
                        minimum: 0
                      windows:
                        description: windows lists the usage of each window of the limit.
                        type: array
                        items:
                          description: WindowUsage says how many operations are counted in one window of a limit.
                          type: object
                          properties:
                            durationSeconds:
                              description: durationSeconds is the length of the window, in seconds. It identifies the window.
                              type: integer
                              format: int64
                              minimum: 0
                            used:
                              description: used is the number of operations that are counted in the window. If the scope is FailureDomain, it is the highest number of all failure domains.
                              type: integer
                              format: int64
                              minimum: 0
                        maxItems: 8
                        x-kubernetes-list-type: atomic
                    required:
                      - cluster
                      - limit
                  maxItems: 1024
                  x-kubernetes-list-type: atomic
                breakers:
                  description: breakers lists the state of the breaker in the first 64 selected Clusters. Of the others, only breakers that are not Closed are listed.
                  type: array
                  items:
                    description: BreakerStatus is the state of the breaker in one Cluster.
                    type: object
                    properties:
                      cluster:
                        description: cluster names the Cluster, as <namespace>/<name>.
                        type: string
                        minLength: 1
                        maxLength: 317
                      state:
                        description: state is the state of the breaker. Closed allows changes, Open blocks them, and HalfOpen allows a few as trials.
                        type: string
                        enum:
                          - Closed
                          - Open
                          - HalfOpen
                      reason:
                        description: reason is the cause as one CamelCase word. docs/runbook has a page for each reason.
                        type: string
                        maxLength: 128
                      message:
                        description: message is a human-readable explanation of the state.
                        type: string
                        maxLength: 1024
                      since:
                        description: since is the time when the breaker got this state.
                        type: string
                        format: date-time
                    required:
                      - cluster
                      - state
                  maxItems: 256
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - cluster
                checks:
                  description: "checks lists the state of the breaker's checks in the first 64 selected Clusters."
                  type: array
                  items:
                    description: BudgetChecks is the state of the checks of spec.breaker.checks for one Cluster.
                    type: object
                    properties:
                      cluster:
                        description: cluster names the Cluster, as <namespace>/<name>.
                        type: string
                        minLength: 1
                        maxLength: 317
                      checks:
                        description: checks lists the state of each check. These checks never end, so good and bad count only the last answers in a row.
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
                    required:
                      - cluster
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - cluster
                schedules:
                  description: schedules says for each schedule whether it is active.
                  type: array
                  items:
                    description: ScheduleStatus says whether a schedule is active.
                    type: object
                    properties:
                      name:
                        description: name is the name of the schedule.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      "on":
                        description: on says whether the schedule is active now.
                        type: boolean
                      until:
                        description: until is the time when that changes. It is not set if nothing changes within a year.
                        type: string
                        format: date-time
                      message:
                        description: message says what is wrong with the schedule. A schedule that is not valid blocks the operations that it lists.
                        type: string
                        maxLength: 512
                    required:
                      - name
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                conditions:
                  description: "conditions lists the conditions of the ChangeBudget: Ready, Reconciling, Stalled and LedgersTrusted."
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
            - rule: size(self.metadata.name) <= 63
              message: "a ChangeBudget's name must be at most 63 characters"
