# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backuptargets.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: BackupTarget
    listKind: BackupTargetList
    plural: backuptargets
    singular: backuptarget
    shortNames:
      - ebt
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Bucket
          type: string
          jsonPath: ".spec.s3.bucket"
          description: The name of the bucket.
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
          description: Whether all backups are taken and proven in time.
        - name: Reason
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
          description: Why not.
        - name: Proven
          type: date
          jsonPath: ".status.provenBackupTime"
          description: The age of the oldest among the last proven backups.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the BackupTarget was created.
        - name: Message
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
          description: What is wrong.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: "BackupTarget describes a bucket that gets encrypted backups of endstate's own state and of Hosted clusters."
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
              description: spec describes the bucket and the schedule.
              type: object
              properties:
                s3:
                  description: s3 describes the bucket.
                  type: object
                  properties:
                    endpoint:
                      description: endpoint is the URL of the server. Defaults to Amazon S3.
                      type: string
                      maxLength: 512
                      pattern: "^https?://[^ /@]+/?$"
                    bucket:
                      description: bucket is the name of the bucket, which must exist.
                      type: string
                      minLength: 3
                      maxLength: 63
                      pattern: "^[a-z0-9][-a-z0-9.]*[a-z0-9]$"
                    prefix:
                      description: prefix is the folder in the bucket. Each meta cluster needs one of its own.
                      type: string
                      maxLength: 253
                      pattern: "^[A-Za-z0-9_][-A-Za-z0-9_.]*(/[A-Za-z0-9_][-A-Za-z0-9_.]*)*$"
                    region:
                      description: region is the region of the bucket. Defaults to us-east-1.
                      type: string
                      maxLength: 63
                      pattern: "^[-A-Za-z0-9_]+$"
                    secretRef:
                      description: secretRef refers to a Secret in endstate-system that has the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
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
                      description: "caRef refers to a ConfigMap in endstate-system that has CA certificates under the key `ca.crt`. If it is not set, the CA certificates of endstate's image are used."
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
                    options:
                      description: "options lists options of rclone's S3 backend as NAME=VALUE, such as force_path_style=false or server_side_encryption=aws:kms. Everybody who can read the BackupTarget sees them, so none may be a secret."
                      type: array
                      items:
                        type: string
                        maxLength: 512
                        pattern: "^[a-z0-9_]+=[ -~]*$"
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: "self.all(o, !o.matches('^(secret_access_key|session_token|sse_customer_key(_base64)?|ibm_api_key)='))"
                          message: "an option may not be a secret: put credentials into the Secret of secretRef"
                    proxy:
                      description: "proxy is the URL of an HTTP proxy, through which endstate's Jobs reach the server."
                      type: string
                      maxLength: 512
                      pattern: "^https?://[^ /@]+/?$"
                  required:
                    - bucket
                    - secretRef
                recipients:
                  description: "recipients lists public keys of age. Each of their private keys opens every backup: keep them outside of the meta cluster."
                  type: array
                  items:
                    type: string
                    maxLength: 62
                    pattern: "^age1[a-z0-9]{58}$"
                  minItems: 1
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                drillKeyRef:
                  description: "drillKeyRef refers to a Secret in endstate-system that has another private key of age under the key `key`. It opens every backup, too, for drills and restores."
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
                clusterSelector:
                  description: clusterSelector selects the Hosted Clusters whose etcd is backed up. Defaults to all. The state always has the objects and keys of all Clusters.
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
                intervalSeconds:
                  description: intervalSeconds is the time between two backups of a cluster. The state is backed up as often, but at least every 900 seconds. Defaults to 3600.
                  type: integer
                  format: int64
                  minimum: 60
                  maximum: 604800
                drillIntervalSeconds:
                  description: drillIntervalSeconds is the time between two drills of each subject. Defaults to 86400.
                  type: integer
                  format: int64
                  minimum: 60
                  maximum: 2592000
                keep:
                  description: keep says which backups stay in the bucket.
                  type: object
                  properties:
                    latest:
                      description: latest is how many of the newest backups stay. Defaults to 24.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 1000
                    daily:
                      description: daily is the number of days of which the last backup stays. Defaults to 14.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 1000
                    weekly:
                      description: weekly is the number of weeks of which the last backup stays. Defaults to 8.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 1000
              required:
                - s3
                - recipients
                - drillKeyRef
            status:
              description: status is the observed state of the BackupTarget. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                subjects:
                  description: subjects lists the state and each selected Cluster.
                  type: array
                  items:
                    description: "BackupSubject describes the backups of the state, or of one Cluster. `kubectl endstate backup list` shows all of them."
                    type: object
                    properties:
                      name:
                        description: "name is `state`, or the namespace and name of a Cluster."
                        type: string
                        maxLength: 317
                      identity:
                        description: identity is the UID of the Cluster, or the one that it had before it was restored.
                        type: string
                        maxLength: 64
                      mark:
                        description: "mark is a hash of what calls for a backup when it changes: keys, an upgrade, a request, this spec."
                        type: string
                        maxLength: 64
                      startTime:
                        description: startTime is when the target began to back it up.
                        type: string
                        format: date-time
                      changeTime:
                        description: changeTime is when mark last changed.
                        type: string
                        format: date-time
                      latest:
                        description: latest describes the newest backup.
                        type: object
                        properties:
                          name:
                            description: name is the name of the backup.
                            type: string
                            maxLength: 15
                          time:
                            description: time is when it was begun. It has all that was written before.
                            type: string
                            format: date-time
                          bytes:
                            description: bytes is the size of its archive.
                            type: integer
                            format: int64
                            minimum: 0
                          packageVersion:
                            description: packageVersion names the version that the cluster ran.
                            type: string
                            maxLength: 253
                        required:
                          - name
                      proven:
                        description: proven describes the newest backup that a drill has restored.
                        type: object
                        properties:
                          name:
                            description: name is the name of the backup.
                            type: string
                            maxLength: 15
                          time:
                            description: time is when it was begun. It has all that was written before.
                            type: string
                            format: date-time
                          bytes:
                            description: bytes is the size of its archive.
                            type: integer
                            format: int64
                            minimum: 0
                          packageVersion:
                            description: packageVersion names the version that the cluster ran.
                            type: string
                            maxLength: 253
                        required:
                          - name
                      provenTime:
                        description: provenTime is when that drill ended.
                        type: string
                        format: date-time
                      oldestTime:
                        description: oldestTime is the time of the oldest backup. The cluster keeps its encryption keys since then.
                        type: string
                        format: date-time
                      note:
                        description: "note says what the last backup couldn't do, such as a deletion that the bucket refused."
                        type: string
                        maxLength: 320
                      backupFailure:
                        description: backupFailure says why the last backup failed.
                        type: object
                        properties:
                          reason:
                            description: reason is a CamelCase word that has a page in the runbook.
                            type: string
                            maxLength: 128
                          message:
                            description: message is a human-readable explanation of the cause.
                            type: string
                            maxLength: 640
                          time:
                            description: time is when the attempt ended.
                            type: string
                            format: date-time
                      drillFailure:
                        description: drillFailure says why the last drill failed.
                        type: object
                        properties:
                          reason:
                            description: reason is a CamelCase word that has a page in the runbook.
                            type: string
                            maxLength: 128
                          message:
                            description: message is a human-readable explanation of the cause.
                            type: string
                            maxLength: 640
                          time:
                            description: time is when the attempt ended.
                            type: string
                            format: date-time
                      etcdImage:
                        description: etcdImage is the image of etcd that a control plane on machines ran at its newest backup.
                        type: string
                        maxLength: 512
                      apiServerImage:
                        description: apiServerImage is the image of its API server at that time.
                        type: string
                        maxLength: 512
                    required:
                      - name
                    x-kubernetes-map-type: atomic
                  maxItems: 600
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                drillRequest:
                  description: drillRequest is the last value of the annotation endstate.dev/drill-now.
                  type: string
                  maxLength: 64
                drillRequestTime:
                  description: drillRequestTime is when that value was first seen.
                  type: string
                  format: date-time
                provenBackupTime:
                  description: "provenBackupTime is the time of the oldest among the subjects' last proven backups. It is not set while a subject has none."
                  type: string
                  format: date-time
                conditions:
                  description: "conditions lists the conditions of the BackupTarget: Ready, Reconciling, Stalled and BackupProven."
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
