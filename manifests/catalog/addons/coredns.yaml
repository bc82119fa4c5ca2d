# CoreDNS answers for the cluster's names, and forwards other questions. It imports the ConfigMap kube-system/coredns-custom, if it exists.
name: coredns
templated: true
values:
- name: replicas
  default: "2"
  pattern: ^[1-9][0-9]{0,2}$
  description: The number of pods.
- name: upstream
  default: /etc/resolv.conf
  pattern: '^(/etc/resolv\.conf|[0-9A-Fa-f:.\[\]]+( [0-9A-Fa-f:.\[\]]+){0,14})$'
  description: The IP addresses of the resolvers for all other names, with spaces between them. /etc/resolv.conf means those of the node.
- name: memory
  default: 256Mi
  pattern: ^([1-9][0-9]{2,4}Mi|[1-9][0-9]?Gi)$
  description: The memory limit of each pod.
manifest: |
  apiVersion: v1
  kind: ServiceAccount
  metadata: {name: coredns, namespace: kube-system}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: "system:coredns"}
  rules:
  - {apiGroups: [""], resources: [endpoints, services, pods, namespaces], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: "system:coredns"}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:coredns"}
  subjects: [{kind: ServiceAccount, name: coredns, namespace: kube-system}]
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata: {name: coredns, namespace: kube-system}
  data:
    Corefile: |
      .:53 {
          errors
          health {
              lameduck 10s
          }
          ready
          kubernetes ${endstate.clusterDomain} in-addr.arpa ip6.arpa {
              pods insecure
              fallthrough in-addr.arpa ip6.arpa
              ttl 30
          }
          import /etc/coredns-custom/*.override
          prometheus :9153
          forward . ${endstate.values.upstream} {
              max_concurrent 1000
          }
          cache 30 {
              disable success ${endstate.clusterDomain}
              disable denial ${endstate.clusterDomain}
          }
          loop
          reload
          loadbalance
      }
      import /etc/coredns-custom/*.server
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: kube-dns
    namespace: kube-system
    labels: {k8s-app: kube-dns, kubernetes.io/cluster-service: "true", kubernetes.io/name: CoreDNS}
  spec:
    clusterIP: "${endstate.clusterDNS}"
    selector: {k8s-app: kube-dns}
    ports:
    - {name: dns, port: 53, protocol: UDP}
    - {name: dns-tcp, port: 53, protocol: TCP}
    - {name: metrics, port: 9153, protocol: TCP}
  ---
  apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: {name: coredns, namespace: kube-system}
  spec:
    selector: {matchLabels: {k8s-app: kube-dns}}
    maxUnavailable: 1
    unhealthyPodEvictionPolicy: AlwaysAllow
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata: {name: coredns, namespace: kube-system, labels: {k8s-app: kube-dns}}
  spec:
    replicas: ${endstate.values.replicas}
    selector: {matchLabels: {k8s-app: kube-dns}}
    strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 25%}}
    template:
      metadata:
        labels: {k8s-app: kube-dns}
        annotations: {endstate.dev/trust: "${endstate.trust}"}
      spec:
        serviceAccountName: coredns
        priorityClassName: system-cluster-critical
        dnsPolicy: Default
        nodeSelector: {kubernetes.io/os: linux}
        tolerations: [{key: CriticalAddonsOnly, operator: Exists}]
        # Only a preference: while one of two nodes is drained, both pods must fit on the other.
        topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {k8s-app: kube-dns}}
          matchLabelKeys: [pod-template-hash]
        securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
        containers:
        - name: coredns
          image: "${catalog.image.coredns}"
          args: [-conf, /etc/coredns/Corefile]
          ports:
          - {name: dns, containerPort: 53, protocol: UDP}
          - {name: dns-tcp, containerPort: 53, protocol: TCP}
          - {name: metrics, containerPort: 9153, protocol: TCP}
          readinessProbe: {httpGet: {path: /ready, port: 8181}, periodSeconds: 3, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /health, port: 8080}, initialDelaySeconds: 60, timeoutSeconds: 5, failureThreshold: 5}
          resources: {requests: {cpu: 100m, memory: 70Mi}, limits: {memory: "${endstate.values.memory}"}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            # The program has this as a file capability, and can't be started without it.
            capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - {name: config, mountPath: /etc/coredns, readOnly: true}
          - {name: custom, mountPath: /etc/coredns-custom, readOnly: true}
        volumes:
        - {name: config, configMap: {name: coredns}}
        - {name: custom, configMap: {name: coredns-custom, optional: true}}
