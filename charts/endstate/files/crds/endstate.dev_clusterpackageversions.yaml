# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterpackageversions.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: ClusterPackageVersion
    listKind: ClusterPackageVersionList
    plural: clusterpackageversions
    singular: clusterpackageversion
    shortNames:
      - ecpv
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Kubernetes
          type: string
          jsonPath: ".spec.kubernetesVersion"
          description: Kubernetes version of the control plane.
        - name: In use
          type: integer
          jsonPath: ".status.inUseCount"
          description: Number of Clusters that use the version.
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
          description: Whether the version can be used.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: Time since the object was created.
        - name: Etcd
          type: string
          jsonPath: ".spec.components.etcd.image"
          description: Image of etcd.
          priority: 1
        - name: API server
          type: string
          jsonPath: ".spec.components.kubeAPIServer.image"
          description: Image of the API server.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: "ClusterPackageVersion describes one version of a cluster's control plane. It is immutable: an upgrade refers to another version, and a rollback to the previous one."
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
              description: "spec describes the content of the package version. It can't be changed."
              type: object
              properties:
                kubernetesVersion:
                  description: kubernetesVersion is the Kubernetes version of the control plane, e.g. v1.34.4.
                  type: string
                  maxLength: 63
                  pattern: "^v[0-9]+\\.[0-9]+\\.[0-9]+([-+][0-9A-Za-z.+-]+)?$"
                components:
                  description: components describes the components of the control plane.
                  type: object
                  properties:
                    etcd:
                      description: etcd describes the image, the flags and the resources of etcd.
                      type: object
                      properties:
                        image:
                          description: image is the container image of the component, with a tag or, better, with a digest.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                        args:
                          description: args lists command-line flags that are added to those that endstate sets. A flag that is given here replaces the flag of the same name.
                          type: array
                          items:
                            type: string
                            maxLength: 1024
                            pattern: "^--.+$"
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                        resources:
                          description: "resources describes the compute resources of the component's container."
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
                      required:
                        - image
                    kubeAPIServer:
                      description: kubeAPIServer describes the image, the flags and the resources of the API server.
                      type: object
                      properties:
                        image:
                          description: image is the container image of the component, with a tag or, better, with a digest.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                        args:
                          description: args lists command-line flags that are added to those that endstate sets. A flag that is given here replaces the flag of the same name.
                          type: array
                          items:
                            type: string
                            maxLength: 1024
                            pattern: "^--.+$"
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                        resources:
                          description: "resources describes the compute resources of the component's container."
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
                      required:
                        - image
                    kubeControllerManager:
                      description: kubeControllerManager describes the image, the flags and the resources of the controller manager.
                      type: object
                      properties:
                        image:
                          description: image is the container image of the component, with a tag or, better, with a digest.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                        args:
                          description: args lists command-line flags that are added to those that endstate sets. A flag that is given here replaces the flag of the same name.
                          type: array
                          items:
                            type: string
                            maxLength: 1024
                            pattern: "^--.+$"
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                        resources:
                          description: "resources describes the compute resources of the component's container."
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
                      required:
                        - image
                    kubeScheduler:
                      description: kubeScheduler describes the image, the flags and the resources of the scheduler.
                      type: object
                      properties:
                        image:
                          description: image is the container image of the component, with a tag or, better, with a digest.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                        args:
                          description: args lists command-line flags that are added to those that endstate sets. A flag that is given here replaces the flag of the same name.
                          type: array
                          items:
                            type: string
                            maxLength: 1024
                            pattern: "^--.+$"
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                        resources:
                          description: "resources describes the compute resources of the component's container."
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
                      required:
                        - image
                    konnectivityServer:
                      description: "konnectivityServer describes the image, the flags and the resources of the tunnel's server, which runs beside each API server. A Cluster with a tunnel needs it."
                      type: object
                      properties:
                        image:
                          description: image is the container image of the component, with a tag or, better, with a digest.
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                        args:
                          description: args lists command-line flags that are added to those that endstate sets. A flag that is given here replaces the flag of the same name.
                          type: array
                          items:
                            type: string
                            maxLength: 1024
                            pattern: "^--.+$"
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                        resources:
                          description: "resources describes the compute resources of the component's container."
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
                      required:
                        - image
                    etcdutlImage:
                      description: etcdutlImage is a container image with the program etcdutl, which checks each snapshot of etcd. Defaults to the image of etcd. If that has no etcdutl, snapshots are taken without this check.
                      type: string
                      minLength: 1
                      maxLength: 512
                      pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                  required:
                    - etcd
                    - kubeAPIServer
                    - kubeControllerManager
                    - kubeScheduler
                addons:
                  description: "addons lists the add-ons: objects that are applied to every cluster of this version."
                  type: array
                  items:
                    description: Addon describes objects that are applied to every cluster of a ClusterPackageVersion.
                    type: object
                    properties:
                      name:
                        description: name is the name of the add-on. It identifies the add-on in the status. The name endstate is reserved.
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      manifest:
                        description: manifest holds the objects as YAML documents. Secrets with content are refused, because everyone who may read packages can read them.
                        type: string
                        minLength: 1
                        maxLength: 65536
                      templated:
                        description: "templated says whether variables such as ${endstate.podCIDR} and ${endstate.values.NAME} are replaced in the manifest (docs/addons.md lists them). Defaults to false."
                        type: boolean
                      values:
                        description: values lists the values that each Cluster may set in spec.addons. It is allowed only if templated is true.
                        type: array
                        items:
                          description: AddonValue describes a value of an add-on that each Cluster may set.
                          type: object
                          properties:
                            name:
                              description: "name is the name of the value. The manifest uses it as ${endstate.values.NAME}."
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: "^[A-Za-z][A-Za-z0-9]*$"
                            default:
                              description: "default is the value for Clusters that don't set it. Defaults to the empty text."
                              type: string
                              maxLength: 1024
                            pattern:
                              description: "pattern is a regular expression that the value must match, e.g. ^[0-9]+$. When it is left out, any value is accepted."
                              type: string
                              maxLength: 256
                            description:
                              description: description is a human-readable explanation of the value.
                              type: string
                              maxLength: 512
                          required:
                            - name
                        maxItems: 32
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - name
                    required:
                      - name
                      - manifest
                    x-kubernetes-validations:
                      - rule: "!has(self.values) || (has(self.templated) && self.templated)"
                        message: "values are for templated add-ons only: set templated to true"
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
              required:
                - kubernetesVersion
                - components
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "a package version is immutable: create one with another name and refer to that"
            status:
              description: status describes which Clusters use the package version. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                inUseCount:
                  description: inUseCount is the number of objects that use the version. A deleted version is kept until this is 0.
                  type: integer
                  format: int64
                  minimum: 0
                inUseBy:
                  description: inUseBy lists up to 100 of the objects that use the version.
                  type: array
                  items:
                    description: ObjectRef identifies another object.
                    type: object
                    properties:
                      kind:
                        description: kind is the kind of the object.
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
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                    required:
                      - kind
                      - name
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                conditions:
                  description: "conditions lists the conditions of the package version: Ready, Reconciling and Stalled."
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
