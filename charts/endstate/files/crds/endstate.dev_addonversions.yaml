# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addonversions.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: AddonVersion
    listKind: AddonVersionList
    plural: addonversions
    singular: addonversion
    shortNames:
      - eav
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Add-on
          type: string
          jsonPath: ".spec.addonName"
          description: Name of the add-on.
        - name: Version
          type: string
          jsonPath: ".spec.version"
          description: Version of its chart.
        - name: In use
          type: integer
          jsonPath: ".status.inUseCount"
          description: Number of Clusters and ReleaseChannels that use the version.
        - name: Ready
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
          description: Whether the version can be used.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: Time since the object was created.
        - name: Source
          type: string
          jsonPath: ".spec.source"
          description: What it was made from.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: AddonVersion describes one version of an add-on, for clusters of any type. It is immutable.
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
              description: "spec describes the content of the version. It can't be changed."
              type: object
              properties:
                addonName:
                  description: addonName is the name of the add-on in Clusters and in releases.
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                version:
                  description: version is the version for people, such as that of a chart.
                  type: string
                  maxLength: 63
                source:
                  description: source says what the version was made from.
                  type: string
                  maxLength: 512
                namespace:
                  description: namespace is the namespace of objects that name none. It is created if necessary. Defaults to default.
                  type: string
                  maxLength: 63
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                manifest:
                  description: manifest holds the objects as YAML documents. Secrets with content belong in secretRef.
                  type: string
                  minLength: 1
                  maxLength: 131072
                compressedManifest:
                  description: compressedManifest holds a manifest of up to 8 MiB, compressed by gzip and encoded in Base64.
                  type: string
                  minLength: 1
                  maxLength: 1000000
                secretRef:
                  description: "secretRef refers to a Secret in the namespace of each Cluster. Its key manifest holds the add-on's Secrets as YAML documents. For a chart, its key values.yaml holds further values."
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
                chart:
                  description: "chart holds the chart that Helm installs, as a release with the add-on's name."
                  type: object
                  properties:
                    archive:
                      description: "archive is the chart's .tgz file in Base64."
                      type: string
                      minLength: 1
                      maxLength: 1450000
                    digest:
                      description: "digest is the SHA-256 of that file. Another file isn't installed."
                      type: string
                      maxLength: 71
                      pattern: "^sha256:[0-9a-f]{64}$"
                    values:
                      description: values holds the values for all clusters, as YAML. Those of a Cluster override them.
                      type: string
                      maxLength: 65536
                    skipHooks:
                      description: "skipHooks says that Helm runs none of the chart's hooks. Defaults to false."
                      type: boolean
                  required:
                    - archive
                    - digest
                irreversible:
                  description: "irreversible says that a cluster can't return from this version to its former one. If it fails, it stays, and the Cluster is Stalled. Defaults to false."
                  type: boolean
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
                - addonName
              x-kubernetes-validations:
                - rule: "has(self.chart) ? !has(self.manifest) && !has(self.compressedManifest) && !has(self.templated) : has(self.manifest) != has(self.compressedManifest)"
                  message: "give either manifest or compressedManifest, or else a chart, which isn't templated"
                - rule: "self.addonName != 'endstate'"
                  message: "the add-on endstate is endstate's own: give this one another name"
                - rule: "!has(self.values) || (has(self.templated) && self.templated)"
                  message: "values are for templated add-ons only: set templated to true"
                - rule: self == oldSelf
                  message: "an AddonVersion is immutable: create one with another name and refer to that"
            status:
              description: status describes which objects use the version. It is written by endstate.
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
