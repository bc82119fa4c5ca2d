# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: guardledgers.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: GuardLedger
    listKind: GuardLedgerList
    plural: guardledgers
    singular: guardledger
    shortNames:
      - egl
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
          description: The Cluster that the GuardLedger belongs to.
        - name: Generation
          type: integer
          jsonPath: ".status.generation"
          description: The number of changes of the status.
        - name: Breakers
          type: string
          jsonPath: ".status.breakers[?(@.state!=\"Closed\")].budget"
          description: The ChangeBudgets whose breaker is Open or HalfOpen.
        - name: Distrusted
          type: string
          jsonPath: ".status.distrusted.reason"
          description: Why the GuardLedger was not trusted the last time.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the GuardLedger was created.
        - name: Grants
          type: string
          jsonPath: ".status.grants[*].machine"
          description: The Machines that may be changed by operations that have not begun yet.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: GuardLedger records which operations the ChangeBudgets have allowed in one Cluster. It is written by endstate only. If it is edited or deleted, all windows count as full.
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
              description: spec says which Cluster the GuardLedger belongs to.
              type: object
              properties:
                clusterName:
                  description: clusterName names the Cluster, in the same namespace.
                  type: string
                  minLength: 1
                  maxLength: 63
                clusterUID:
                  description: clusterUID is the UID of the Cluster. It changes if a later Cluster of the same name takes over a GuardLedger that has no owner.
                  type: string
                  minLength: 1
                  maxLength: 64
              required:
                - clusterName
                - clusterUID
              x-kubernetes-validations:
                - rule: self.clusterName == oldSelf.clusterName
                  message: "a ledger's Cluster can't change"
            status:
              description: status records the operations that were allowed. It is written by endstate.
              type: object
              properties:
                generation:
                  description: generation counts the changes of the status. If it is lower than before, the GuardLedger is an old copy.
                  type: integer
                  format: int64
                  minimum: 0
                time:
                  description: time is the time when the status was written. If an operation began later by a grant that is missing here, the GuardLedger is an old copy.
                  type: string
                  format: date-time
                digest:
                  description: digest is a hash of the rest of the status. If it does not match, the status was edited, and all windows count as full.
                  type: string
                  maxLength: 64
                distrusted:
                  description: "distrusted says why the GuardLedger was not trusted the last time: it was missing, edited or an old copy. It is not set if that has never happened."
                  type: object
                  properties:
                    reason:
                      description: reason is the cause as one CamelCase word. docs/runbook has a page for each reason.
                      type: string
                      maxLength: 128
                    message:
                      description: message is a human-readable explanation of the cause.
                      type: string
                      maxLength: 1024
                    time:
                      description: time is the time from which the windows counted as full.
                      type: string
                      format: date-time
                  required:
                    - time
                windows:
                  description: windows lists the number of operations in each window of the limits with scope Cluster.
                  type: array
                  items:
                    description: LedgerWindow counts the operations in one window of a limit. The window has 60 parts, which are counted separately.
                    type: object
                    properties:
                      budget:
                        description: budget names the ChangeBudget.
                        type: string
                        minLength: 1
                        maxLength: 63
                      limit:
                        description: limit names the limit of the ChangeBudget.
                        type: string
                        minLength: 1
                        maxLength: 63
                      domain:
                        description: domain is the failure domain that is counted. Only earlier versions of endstate set it; domainWindows replaces it.
                        type: string
                        maxLength: 256
                      durationSeconds:
                        description: durationSeconds is the length of the window, in seconds.
                        type: integer
                        format: int64
                        minimum: 1
                      buckets:
                        description: buckets lists the counts in the form of earlier versions of endstate. start and counts replace it.
                        type: array
                        items:
                          description: LedgerBucket counts the operations in one part of a window of time.
                          type: object
                          properties:
                            start:
                              description: start is the time when this part of the window begins.
                              type: string
                              format: date-time
                            used:
                              description: used is the number of operations that began in this part of the window.
                              type: integer
                              format: int64
                              minimum: 0
                          required:
                            - start
                        maxItems: 61
                        x-kubernetes-list-type: atomic
                      start:
                        description: start is the time when the first part of the window in counts begins.
                        type: string
                        format: date-time
                      counts:
                        description: counts holds the number of operations for each part of the window that is not empty, the oldest first. Each number follows the seconds since the part before. The numbers are packed and encoded as base64.
                        type: string
                        maxLength: 1024
                    required:
                      - budget
                      - limit
                      - durationSeconds
                  maxItems: 1024
                  x-kubernetes-list-type: atomic
                domains:
                  description: domains lists the failure domains that domainWindows counts, in the same order.
                  type: array
                  items:
                    type: string
                    maxLength: 256
                  maxItems: 3000
                  x-kubernetes-list-type: atomic
                domainWindows:
                  description: domainWindows lists the number of operations in each window of the limits with scope FailureDomain.
                  type: array
                  items:
                    description: LedgerDomainWindows counts the operations in one window of a limit for all failure domains. The window has 12 parts, which are counted separately.
                    type: object
                    properties:
                      budget:
                        description: budget names the ChangeBudget.
                        type: string
                        minLength: 1
                        maxLength: 63
                      limit:
                        description: limit names the limit of the ChangeBudget.
                        type: string
                        minLength: 1
                        maxLength: 63
                      durationSeconds:
                        description: durationSeconds is the length of the window, in seconds.
                        type: integer
                        format: int64
                        minimum: 1
                      start:
                        description: start is the time when the first part of the window in counts begins.
                        type: string
                        format: date-time
                      counts:
                        description: counts holds the number of operations for each failure domain in status.domains and each part of the window. The numbers are packed and encoded as base64.
                        type: string
                        maxLength: 65536
                    required:
                      - budget
                      - limit
                      - durationSeconds
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                grants:
                  description: grants lists the permissions for operations that have not been seen to begin. There can be at most 160 of them. Operations in progress are known from Machines, Hosts and the Cluster.
                  type: array
                  items:
                    description: LedgerGrant is a permission for an operation that endstate has not seen begin yet.
                    type: object
                    properties:
                      id:
                        description: id is the ID of the grant. It is a hash of the Machine, the operation, the revision and the attempt.
                        type: string
                        minLength: 1
                        maxLength: 64
                      machineUID:
                        description: machineUID is the UID of the Machine that is changed, or of the Cluster if its control plane is changed.
                        type: string
                        maxLength: 64
                      machine:
                        description: machine is the name of the Machine, or of the component if a control plane is changed.
                        type: string
                        maxLength: 253
                      operation:
                        description: operation is the kind of the operation, as spec.limits of a ChangeBudget names it.
                        type: string
                        minLength: 1
                        maxLength: 63
                      revision:
                        description: revision is the revision that the operation leads to. endstate does not set it in this version.
                        type: string
                        maxLength: 63
                      domain:
                        description: domain is the failure domain of the Machine.
                        type: string
                        maxLength: 256
                      limits:
                        description: limits lists the limits that count the operation in their windows, each as <budget>/<limit>.
                        type: array
                        items:
                          type: string
                          maxLength: 128
                        maxItems: 64
                        x-kubernetes-list-type: atomic
                      grantTime:
                        description: grantTime is the time when the permission was given.
                        type: string
                        format: date-time
                      expireTime:
                        description: expireTime is the time when the permission ends if the operation has not begun. If it is not set, the permission ends after 60 seconds.
                        type: string
                        format: date-time
                      attempt:
                        description: attempt counts the earlier tries of the operation. Only earlier versions of endstate set it.
                        type: integer
                        format: int64
                        minimum: 0
                      unavailable:
                        description: unavailable says whether the Machine was unavailable before. Only earlier versions of endstate set it.
                        type: boolean
                    required:
                      - id
                      - operation
                      - grantTime
                  maxItems: 3000
                  x-kubernetes-list-type: atomic
                open:
                  description: open holds short IDs of the operations in progress whose result has not been counted. It is set only if a ChangeBudget has breaker.failures. The IDs are encoded as base64.
                  type: string
                  maxLength: 32768
                seen:
                  description: seen holds the highest resourceVersions that the writer had seen when it decided.
                  type: object
                  properties:
                    machines:
                      description: machines is the highest resourceVersion of a Machine.
                      type: string
                      maxLength: 64
                    hosts:
                      description: hosts is the highest resourceVersion of a Host.
                      type: string
                      maxLength: 64
                    clusters:
                      description: clusters is the highest resourceVersion of a Cluster.
                      type: string
                      maxLength: 64
                breakers:
                  description: breakers lists the state of the breaker of each ChangeBudget.
                  type: array
                  items:
                    description: "LedgerBreaker is the state of a ChangeBudget's breaker in the Cluster, and what it counts."
                    type: object
                    properties:
                      budget:
                        description: budget names the ChangeBudget.
                        type: string
                        minLength: 1
                        maxLength: 63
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
                      trials:
                        description: trials lists the IDs of the grants that a HalfOpen breaker has allowed and whose operations have not ended.
                        type: array
                        items:
                          type: string
                          maxLength: 64
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                      succeeded:
                        description: succeeded counts the trials of a HalfOpen breaker that have succeeded.
                        type: integer
                        format: int64
                        minimum: 0
                      failures:
                        description: failures counts the failed operations in each part of the window of breaker.failures.
                        type: array
                        items:
                          description: LedgerBucket counts the operations in one part of a window of time.
                          type: object
                          properties:
                            start:
                              description: start is the time when this part of the window begins.
                              type: string
                              format: date-time
                            used:
                              description: used is the number of operations that began in this part of the window.
                              type: integer
                              format: int64
                              minimum: 0
                          required:
                            - start
                        maxItems: 61
                        x-kubernetes-list-type: atomic
                    required:
                      - budget
                      - state
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - budget
                checks:
                  description: "checks lists the state of the breaker's checks of each ChangeBudget."
                  type: array
                  items:
                    description: "LedgerChecks is the state of the breaker's checks of one ChangeBudget for the Cluster."
                    type: object
                    properties:
                      budget:
                        description: budget names the ChangeBudget.
                        type: string
                        minLength: 1
                        maxLength: 63
                      checks:
                        description: checks lists the state of each check. The state decides whether changes are allowed.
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
                      - budget
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - budget
          required:
            - spec
