# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: releasechannels.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: ReleaseChannel
    listKind: ReleaseChannelList
    plural: releasechannels
    singular: releasechannel
    shortNames:
      - erc
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Release
          type: string
          jsonPath: ".spec.release.id"
          description: The id of the release.
        - name: Phase
          type: string
          jsonPath: ".status.phase"
          description: A summary of its state.
        - name: Wave
          type: string
          jsonPath: ".status.wave"
          description: The wave that it has come to.
        - name: Clusters
          type: integer
          jsonPath: ".status.subscribers"
          description: The number of Clusters that belong to a wave.
        - name: Updated
          type: integer
          jsonPath: ".status.updated"
          description: The number of those that run the release.
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
          description: The reason of the condition Ready.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the ReleaseChannel was created.
        - name: Author
          type: string
          jsonPath: ".spec.release.author"
          description: Who has released it.
          priority: 1
        - name: Message
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
          description: What the release does or waits for.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: ReleaseChannel takes one release through the Clusters that subscribe to it, wave by wave, and back if it fails.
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
              description: spec is the desired state of the ReleaseChannel.
              type: object
              properties:
                release:
                  description: "release names the versions. A new one replaces the one in flight. Versions that have completed in this channel before, and weren't rolled back, make a rollback: all Clusters get them at once, without gates."
                  type: object
                  properties:
                    id:
                      description: id is a name for people, such as 2027-01-a. It must change whenever the versions do.
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$"
                    author:
                      description: "author is the user name of whoever has changed the release last, who can't approve it. To name somebody else, a user needs the verb author-for-others."
                      type: string
                      minLength: 1
                      maxLength: 253
                    kubernetesVersion:
                      description: "kubernetesVersion is the version of Hosted control planes and of their pools, e.g. v1.37.3. It stands for controlPlane, and for the catalog's packages that packages doesn't list."
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: "self.matches('^v(0|[1-9][0-9]{0,3})([.](0|[1-9][0-9]{0,3})){2}(-(alpha|beta|rc)[.][0-9]{1,3})?$')"
                          message: a version of Kubernetes has a v and all three numbers, like v1.37.3
                    class:
                      description: class refers to the ClusterClass for the Clusters that name none themselves.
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
                    controlPlane:
                      description: controlPlane names the version of control planes that say fromChannel.
                      type: object
                      properties:
                        packageVersion:
                          description: packageVersion refers to the ClusterPackageVersion.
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
                        - packageVersion
                    packages:
                      description: packages lists the versions for the slots of MachineSets that say fromChannel.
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
                      description: addons lists the AddonVersions for the add-ons of Clusters that say fromChannel.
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
                    attempt:
                      description: attempt is a number. Raising it tries versions again that have failed or were rolled back. Defaults to 1.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 1000000
                    oneWay:
                      description: "oneWay allows the release to take control planes to a minor version from which they can't go back. If it fails, they stay where they are. Defaults to false."
                      type: boolean
                  required:
                    - id
                    - author
                  x-kubernetes-validations:
                    - rule: "has(self.kubernetesVersion) || has(self.class) || has(self.controlPlane) || (has(self.packages) && size(self.packages) > 0) || (has(self.addons) && size(self.addons) > 0)"
                      message: a release needs controlPlane or packages, or addons, a kubernetesVersion or a class
                    - rule: "!has(self.kubernetesVersion) || !has(self.controlPlane)"
                      message: give either kubernetesVersion or controlPlane
                    - rule: "self.id != oldSelf.id || (has(self.kubernetesVersion) == has(oldSelf.kubernetesVersion) && (!has(self.kubernetesVersion) || self.kubernetesVersion == oldSelf.kubernetesVersion) && has(self.class) == has(oldSelf.class) && (!has(self.class) || self.class == oldSelf.class))"
                      message: kubernetesVersion or the class has changed, so the release needs another id
                    - rule: "self.id != oldSelf.id || (has(self.addons) == has(oldSelf.addons) && (!has(self.addons) || self.addons == oldSelf.addons))"
                      message: the add-ons have changed, so the release needs another id
                    - rule: "self.id != oldSelf.id || (has(self.controlPlane) == has(oldSelf.controlPlane) && (!has(self.controlPlane) || self.controlPlane == oldSelf.controlPlane) && has(self.packages) == has(oldSelf.packages) && (!has(self.packages) || self.packages == oldSelf.packages))"
                      message: the versions have changed, so the release needs another id
                waves:
                  description: waves lists the waves in their order. To change them, a user needs the verb govern.
                  type: array
                  items:
                    description: Wave is a group of Clusters that get a release after the groups before it.
                    type: object
                    properties:
                      name:
                        description: name is the name of the wave.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      clusterSelector:
                        description: "clusterSelector selects subscribers by their labels. A Cluster belongs to the first wave that selects it, and {} selects all that are left."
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
                      maxConcurrent:
                        description: "maxConcurrent limits how many Clusters of the wave change at the same time. It is a number, or a percentage of the wave, rounded down but at least 1. Those that soak or go back don't count. Defaults to 1."
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        minimum: 1
                        maximum: 100000
                        maxLength: 4
                        pattern: "^(100|[1-9][0-9]?)%$"
                      soakSeconds:
                        description: soakSeconds is the time for which each Cluster must run the release before the next wave. Defaults to 0.
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 2592000
                      progressDeadlineSeconds:
                        description: "progressDeadlineSeconds is the time without progress after which a Cluster has failed. Freezes and pauses don't count. A Cluster that is unreachable for this time, or for 5 minutes, is skipped. Defaults to 3600."
                        type: integer
                        format: int64
                        minimum: 10
                        maximum: 2592000
                      checks:
                        description: checks lists queries that are asked for each Cluster as soon as it has the release, and again and again while it soaks. If one fails, the Cluster has failed.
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
                        maxItems: 8
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - name
                      approval:
                        description: approval says who must approve the wave. If it is not set, nobody must.
                        type: object
                        properties:
                          before:
                            description: before says that the wave begins only when it is approved. Defaults to false.
                            type: boolean
                          after:
                            description: after says that the release goes on after the wave only when that is approved. Defaults to false.
                            type: boolean
                          count:
                            description: count is the number of different users who must approve. Defaults to 1.
                            type: integer
                            format: int64
                            minimum: 1
                            maximum: 5
                          group:
                            description: group is the group that they must be in, as the API server knows it.
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                          - group
                        x-kubernetes-validations:
                          - rule: "(has(self.before) && self.before) || (has(self.after) && self.after)"
                            message: "an approval needs `before: true` or `after: true`"
                      optional:
                        description: optional says that the release goes on if the wave has no Cluster to try it on. Defaults to false.
                        type: boolean
                    required:
                      - name
                      - clusterSelector
                  minItems: 1
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                onFailure:
                  description: onFailure says what happens when Clusters fail. To change it, a user needs the verb govern.
                  type: object
                  properties:
                    action:
                      description: "action says which Clusters go back to what they had. RollbackAll: all that have got the release. RollbackWave: those of the wave that has failed. Pause: none. Defaults to RollbackAll."
                      type: string
                      enum:
                        - RollbackAll
                        - RollbackWave
                        - Pause
                    maxClusters:
                      description: maxClusters limits how many Clusters may fail before the release has failed. It is a number, or a percentage of the subscribers, rounded down. Defaults to 0.
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      minimum: 0
                      maximum: 100000
                      maxLength: 4
                      pattern: "^(100|[1-9]?[0-9])%$"
                namespaces:
                  description: "namespaces lists the namespaces whose Clusters may subscribe, or \"*\" for all. Their owners can hold and fail a release. To change it, a user needs the verb govern. Defaults to the namespace default."
                  type: array
                  items:
                    type: string
                    maxLength: 63
                    pattern: "^([*]|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$"
                  maxItems: 1024
                  x-kubernetes-list-type: set
                paused:
                  description: "paused says that no Cluster's update begins, and that no Machine begins to get the release. The annotation endstate.dev/paused has the same effect. Defaults to false."
                  type: boolean
              required:
                - release
                - waves
            status:
              description: status is the observed state of the ReleaseChannel. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                releaseHash:
                  description: releaseHash is a hash of release, waves and onFailure. An Approval must name it.
                  type: string
                  maxLength: 64
                phase:
                  description: phase is a summary for people. Programs should read the conditions instead.
                  type: string
                  enum:
                    - Progressing
                    - Paused
                    - Complete
                    - Failed
                    - RollingBack
                    - RolledBack
                wave:
                  description: wave is the name of the wave that the release has come to. It is empty when it is complete.
                  type: string
                  maxLength: 63
                subscribers:
                  description: subscribers is the number of Clusters that belong to a wave.
                  type: integer
                  format: int64
                  minimum: 0
                updated:
                  description: updated is the number of those that run the release.
                  type: integer
                  format: int64
                  minimum: 0
                waves:
                  description: waves counts the Clusters of each wave.
                  type: array
                  items:
                    description: WaveStatus counts the Clusters of a wave.
                    type: object
                    properties:
                      name:
                        description: name is the name of the wave.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      phase:
                        description: phase says how far the wave is.
                        type: string
                        enum:
                          - Pending
                          - WaitingForApproval
                          - Progressing
                          - Soaking
                          - Complete
                          - Failed
                      clusters:
                        description: clusters is the number of its Clusters.
                        type: integer
                        format: int64
                        minimum: 0
                      updating:
                        description: updating is the number of those that are changing, forward or back.
                        type: integer
                        format: int64
                        minimum: 0
                      soaking:
                        description: soaking is the number of those that have the release, and soak or are checked.
                        type: integer
                        format: int64
                        minimum: 0
                      updated:
                        description: updated is the number of those that have completed their update to the release.
                        type: integer
                        format: int64
                        minimum: 0
                      failed:
                        description: failed is the number of those whose last update has failed.
                        type: integer
                        format: int64
                        minimum: 0
                      skipped:
                        description: "skipped is the number of those that lack the release, and for which the wave doesn't wait."
                        type: integer
                        format: int64
                        minimum: 0
                      soakEndTime:
                        description: soakEndTime is the time at which the last of those that soak will have soaked.
                        type: string
                        format: date-time
                      gate:
                        description: gate is the next gate of the wave that must be approved. It is not set if there is none.
                        type: string
                        enum:
                          - Before
                          - After
                      approvedBy:
                        description: approvedBy lists the users who have approved that gate so far.
                        type: array
                        items:
                          type: string
                          maxLength: 253
                        maxItems: 16
                        x-kubernetes-list-type: set
                    required:
                      - name
                      - phase
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                clusters:
                  description: clusters lists up to 32 Clusters that have failed, are held or are changing, the worst first.
                  type: array
                  items:
                    description: SubscriberNote says where one Cluster stands.
                    type: object
                    properties:
                      namespace:
                        description: namespace is the namespace of the Cluster.
                        type: string
                        maxLength: 63
                      name:
                        description: name is the name of the Cluster.
                        type: string
                        maxLength: 63
                      wave:
                        description: wave is the name of its wave. It is empty if it has none.
                        type: string
                        maxLength: 63
                      state:
                        description: state says where it stands.
                        type: string
                        enum:
                          - Failed
                          - Blocked
                          - OutOfSight
                          - RollingBack
                          - Updating
                          - Soaking
                          - LeftOut
                          - Waiting
                          - UpToDate
                      reason:
                        description: reason is the cause as one CamelCase word. docs/runbook has a page for each.
                        type: string
                        maxLength: 128
                      message:
                        description: message is a human-readable explanation of the reason.
                        type: string
                        maxLength: 512
                    required:
                      - state
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                checks:
                  description: checks lists the Clusters that are being checked now. If there are too many, they take turns.
                  type: array
                  items:
                    description: ClusterChecks is one round of the checks of a wave for one Cluster.
                    type: object
                    properties:
                      cluster:
                        description: cluster is <namespace>/<name> of the Cluster.
                        type: string
                        maxLength: 127
                      startTime:
                        description: startTime is the time at which the round began.
                        type: string
                        format: date-time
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
                        maxItems: 8
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - name
                    required:
                      - cluster
                  maxItems: 24
                  x-kubernetes-list-type: atomic
                history:
                  description: history lists the last 20 releases, the present one last.
                  type: array
                  items:
                    description: ReleaseRecord records one release of a channel.
                    type: object
                    properties:
                      release:
                        description: release lists its id and its versions.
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
                      author:
                        description: author is the name of the user who has released it.
                        type: string
                        maxLength: 253
                      attempt:
                        description: "attempt is the release's attempt."
                        type: integer
                        format: int64
                        minimum: 0
                      wayBack:
                        description: wayBack says that its versions had completed in this channel before.
                        type: boolean
                      startTime:
                        description: startTime is the time at which endstate first read it.
                        type: string
                        format: date-time
                      endTime:
                        description: endTime is the time at which it got its result.
                        type: string
                        format: date-time
                      result:
                        description: result says how it has ended. Failed becomes RolledBack when the Clusters are back.
                        type: string
                        enum:
                          - Complete
                          - Failed
                          - RolledBack
                          - Superseded
                      message:
                        description: message is a human-readable explanation of the result.
                        type: string
                        maxLength: 1024
                      failedWave:
                        description: failedWave is the name of the wave in which it has failed.
                        type: string
                        maxLength: 63
                      action:
                        description: action says which Clusters go back since it has failed.
                        type: string
                        enum:
                          - RollbackAll
                          - RollbackWave
                          - Pause
                      waves:
                        description: waves lists the waves that it has come to.
                        type: array
                        items:
                          description: WaveRecord records one wave of a release.
                          type: object
                          properties:
                            name:
                              description: name is the name of the wave.
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                            clusters:
                              description: clusters is the number of Clusters that had the release when the wave ended.
                              type: integer
                              format: int64
                              minimum: 0
                            startTime:
                              description: startTime is the time at which the wave began.
                              type: string
                              format: date-time
                            endTime:
                              description: endTime is the time at which it ended.
                              type: string
                              format: date-time
                            approvedBefore:
                              description: approvedBefore is the time at which its gate Before was passed.
                              type: string
                              format: date-time
                            approvedAfter:
                              description: approvedAfter is the time at which its gate After was passed.
                              type: string
                              format: date-time
                          required:
                            - name
                        maxItems: 32
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - name
                      approvals:
                        description: approvals lists who has approved or rejected it.
                        type: array
                        items:
                          description: ApprovalRecord records an Approval that has passed a gate, or has rejected the release.
                          type: object
                          properties:
                            wave:
                              description: wave is the name of the wave.
                              type: string
                              maxLength: 63
                            gate:
                              description: gate is Before or After.
                              type: string
                              enum:
                                - Before
                                - After
                            decision:
                              description: decision is Approve or Reject.
                              type: string
                              enum:
                                - Approve
                                - Reject
                            approvedBy:
                              description: approvedBy is the name of the user who has decided.
                              type: string
                              maxLength: 253
                            comment:
                              description: comment is what they have said.
                              type: string
                              maxLength: 256
                            time:
                              description: time is the time of the decision.
                              type: string
                              format: date-time
                        maxItems: 64
                        x-kubernetes-list-type: atomic
                      undoes:
                        description: undoes is the id of the release that this rollback has undone.
                        type: string
                        maxLength: 63
                      undone:
                        description: undone says that its versions were rolled back. Only a higher attempt releases them again.
                        type: boolean
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                resolved:
                  description: "resolved lists what the release's kubernetesVersion stands for. It is looked up once."
                  type: object
                  properties:
                    kubernetesVersion:
                      description: kubernetesVersion is the number.
                      type: string
                      maxLength: 63
                    controlPlane:
                      description: controlPlane is the name of the ClusterPackageVersion.
                      type: string
                      maxLength: 253
                    packages:
                      description: packages lists the MachinePackageVersions.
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
                  x-kubernetes-map-type: atomic
                conditions:
                  description: "conditions lists the conditions of the ReleaseChannel: Ready, Reconciling, Stalled and Paused."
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
              message: "a ReleaseChannel's name begins the names of its Approvals: at most 63 characters"
