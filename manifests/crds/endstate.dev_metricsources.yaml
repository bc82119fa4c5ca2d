# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: metricsources.endstate.dev
spec:
  group: endstate.dev
  scope: Namespaced
  names:
    kind: MetricSource
    listKind: MetricSourceList
    plural: metricsources
    singular: metricsource
    shortNames:
      - emt
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: ".spec.prometheus.address"
          description: The base URL of the server.
        - name: Reachable
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Reachable\")].status"
          description: Whether the server answers.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the MetricSource was created.
        - name: Message
          type: string
          jsonPath: ".status.conditions[?(@.type==\"Reachable\")].message"
          description: Why the server is not reachable.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: MetricSource describes a server that answers the metric queries of rollouts and breakers.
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
              description: spec describes the server.
              type: object
              properties:
                prometheus:
                  description: prometheus describes a Prometheus server, or another server with the same query API.
                  type: object
                  properties:
                    address:
                      description: address is the base URL of the server, without /api/v1. If a Secret is used, it must begin with https://, unless the server is on the same host as endstate.
                      type: string
                      minLength: 1
                      maxLength: 512
                      pattern: "^https?://[^ ]+$"
                    secretRef:
                      description: "secretRef refers to a Secret in the same namespace that has a bearer token under the key `token`. If it is not set, no token is sent."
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
                    timeoutSeconds:
                      description: timeoutSeconds limits how many seconds endstate waits for an answer. Defaults to 10.
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 60
                    basicAuthRef:
                      description: "basicAuthRef refers to a Secret in the same namespace that has the keys `username` and `password`, for basic authentication."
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
                    headers:
                      description: headers lists further HTTP headers of each query, for example the tenant of Mimir.
                      type: array
                      items:
                        description: QueryHeader is an HTTP header that is sent with each query.
                        type: object
                        properties:
                          name:
                            description: name is the name of the header, for example X-Scope-OrgID.
                            type: string
                            minLength: 1
                            maxLength: 128
                            pattern: "^[-A-Za-z0-9]+$"
                          value:
                            description: value is the value of the header, in printable ASCII. Everyone who can read the MetricSource sees it.
                            type: string
                            minLength: 1
                            maxLength: 1024
                            pattern: "^[!-~]([ -~]*[!-~])?$"
                          secretRef:
                            description: "secretRef refers to a Secret in the same namespace that has the value under the key `token`."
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
                        x-kubernetes-validations:
                          - rule: "has(self.value) != has(self.secretRef)"
                            message: a header needs either value or secretRef
                          - rule: "!(self.name.lowerAscii() in ['connection', 'content-length', 'transfer-encoding', 'upgrade'])"
                            message: "this header belongs to the connection and can't be set: remove it"
                          - rule: "self.name.lowerAscii() != 'authorization' || !has(self.value)"
                            message: "credentials don't belong in a MetricSource: put the header's value into a Secret, and set secretRef"
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                  required:
                    - address
                  x-kubernetes-validations:
                    - rule: "(has(self.secretRef) ? 1 : 0) + (has(self.basicAuthRef) ? 1 : 0) + (has(self.headers) && self.headers.exists(h, h.name.lowerAscii() == 'authorization') ? 1 : 0) <= 1"
                      message: set only one of secretRef, basicAuthRef and a header Authorization
              required:
                - prometheus
            status:
              description: status is the observed state of the MetricSource. It is written by endstate.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.
                  type: integer
                  format: int64
                  minimum: -1
                conditions:
                  description: "conditions lists the conditions of the MetricSource: Ready, Reconciling, Stalled and Reachable. Reachable says whether the server answers. It is checked at least once a minute."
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
