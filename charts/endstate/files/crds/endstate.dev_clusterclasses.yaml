# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterclasses.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: ClusterClass
    listKind: ClusterClassList
    plural: clusterclasses
    singular: clusterclass
    shortNames:
      - ecc
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Default
          type: string
          jsonPath: ".metadata.annotations.endstate\\.dev/is-default-class"
          description: Whether new Clusters get it if they name none.
        - name: Replicas
          type: integer
          jsonPath: ".spec.controlPlane.replicas"
          description: Number of pods of each component of a control plane.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: Time since the object was created.
        - name: Exposure
          type: string
          jsonPath: ".spec.controlPlane.exposure.type"
          description: "Type of the API server's Service."
          priority: 1
      schema:
        openAPIV3Schema:
          description: "ClusterClass holds what a team's Clusters have in common. It is immutable."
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
              description: "spec holds the values of the fields that a Cluster leaves out. It can't be changed."
              type: object
              properties:
                controlPlane:
                  description: controlPlane holds settings of Hosted control planes.
                  type: object
                  properties:
                    replicas:
                      description: replicas is the number of pods of each component except etcd.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 7
                    etcd:
                      description: etcd describes the etcd cluster. A running Cluster refuses a class that would change its members or volumes.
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
                    rollout:
                      description: rollout describes how an upgrade updates the pods of the control plane.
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
                      description: keyAlgorithm is the algorithm of new private keys.
                      type: string
                      enum:
                        - ECDSA
                        - RSA
                    placement:
                      description: "placement describes where the control plane's pods run in the meta cluster."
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
                      description: trustSeconds is the time for which a new CA is trusted before it signs.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 2592000
                    exposure:
                      description: exposure describes the Service by which hosts and users reach the API server.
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
                    certificateSeconds:
                      description: certificateSeconds is the longest life of certificates of kubelets and agents.
                      type: integer
                      format: int64
                      minimum: 600
                      maximum: 31536000
                    authentication:
                      description: "authentication describes the OIDC issuers, by a ConfigMap in each Cluster's namespace."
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
                      description: "audit describes the audit log. What it refers to is in each Cluster's namespace."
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
                      description: "components holds flags, feature gates and resources. A Cluster's own flags are added to them."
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
                      description: rehearseUpgrades says whether a new minor version is first tried on a backup.
                      type: boolean
                    encryption:
                      description: encryption describes the encryption at rest.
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
                addons:
                  description: addons lists add-ons and their settings, as in a Cluster.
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
                workers:
                  description: workers holds the settings of all pools.
                  type: object
                  properties:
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
                nodePortAddress:
                  description: "nodePortAddress is an address or a name of the meta cluster's nodes, on which new control planes get two node ports. Defaults to the address that `bootstrap` was given. Without either, they get a Service of type LoadBalancer."
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: "self.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*[a-z0-9]([-a-z0-9]*[a-z0-9])?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$')"
                      message: "host is only a DNS name in lower case or an IP address, as it is in the API server's certificate: write api.example.com, without https:// in front and without a port, and a name with other letters in its ASCII form (xn--...)"
              x-kubernetes-validations:
                - rule: "!has(self.addons) || self.addons.all(a, !has(a.versionRef) || !has(a.fromChannel) || !a.fromChannel)"
                  message: "give an add-on either versionRef or `fromChannel: true`"
                - rule: self == oldSelf
                  message: "a ClusterClass is immutable: create one with another name, and name that in a Cluster or a release"
          required:
            - spec
