# konnectivity's agent connects to the server beside each API server, which reaches kubelets and Services through it. On the host's network
# it needs neither kube-proxy nor the pod network, so their logs can be read when they fail.
name: tunnel
templated: true
values:
- name: nodeLabel
  default: kubernetes.io/os
  pattern: ^([a-z0-9][-a-z0-9.]*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
  description: The key of the label that selects the nodes with an agent. A few agents are enough for a large cluster.
- name: nodeLabelValue
  default: linux
  pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$
  description: The value of that label.
- name: syncInterval
  default: 200ms
  pattern: ^([1-9][0-9]{2}ms|[12]s)$
  description: The time between an agent's attempts to reach a server that it isn't connected to.
- name: maxUnavailable
  default: 10%
  pattern: ^([1-9][0-9]{0,3}|[1-9][0-9]?%|100%)$
  description: The number or share of nodes whose pod is replaced at the same time.
manifest: |
  apiVersion: v1
  kind: ServiceAccount
  metadata: {name: konnectivity-agent, namespace: kube-system}
  ---
  # The servers check the agents' tokens.
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: "system:konnectivity-server"}
  rules:
  - {apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create]}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: "system:konnectivity-server"}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:konnectivity-server"}
  subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:konnectivity-server"}]
  ---
  # Each server holds a Lease, and deletes expired ones. The agents count them.
  apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: "system:konnectivity-server", namespace: kube-system}
  rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, delete]}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: "system:konnectivity-server", namespace: kube-system}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "system:konnectivity-server"}
  subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:konnectivity-server"}]
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: konnectivity-agent, namespace: kube-system}
  rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [list, watch]}
  ---
  apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: konnectivity-agent, namespace: kube-system}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: konnectivity-agent}
  subjects: [{kind: ServiceAccount, name: konnectivity-agent, namespace: kube-system}]
  ---
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: konnectivity-agent, namespace: kube-system, labels: {k8s-app: konnectivity-agent}}
  spec:
    selector: {matchLabels: {k8s-app: konnectivity-agent}}
    minReadySeconds: 5  # an agent is ready with its first server, and needs a moment to find the others
    updateStrategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: ${endstate.values.maxUnavailable}
    template:
      metadata:
        labels: {k8s-app: konnectivity-agent}
        annotations: {endstate.dev/trust: "${endstate.trust}"}
      spec:
        serviceAccountName: konnectivity-agent
        priorityClassName: system-node-critical
        hostNetwork: true
        dnsPolicy: Default
        nodeSelector:
          "${endstate.values.nodeLabel}": "${endstate.values.nodeLabelValue}"
        tolerations: [{operator: Exists}]
        # After SIGTERM the agent takes no new connections, but doesn't end by itself.
        terminationGracePeriodSeconds: 10
        securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
        containers:
        - name: agent
          image: "${catalog.image.konnectivity-agent}"
          command:
          - /proxy-agent
          - --proxy-server-host=${endstate.apiHost}
          - --proxy-server-port=${endstate.tunnelPort}
          - --ca-cert=/var/run/secrets/kubernetes.io/serviceaccount/ca.crt
          - --service-account-token-path=/var/run/secrets/tunnel/token
          - --agent-identifiers=ipv4=$(HOST_IP) # a call of a kubelet goes through its own host
          - --count-server-leases=true
          - --lease-namespace=kube-system
          - --lease-label=k8s-app=konnectivity-server
          - --sync-interval=${endstate.values.syncInterval}
          - --sync-interval-cap=2s
          - --keepalive-time=40s
          - --health-server-host=127.0.0.1
          - --health-server-port=8093
          - --admin-bind-address=127.0.0.1
          - --admin-server-port=8094
          env:
          - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
          - {name: KUBERNETES_SERVICE_HOST, value: "${endstate.apiHost}"}
          - {name: KUBERNETES_SERVICE_PORT, value: "${endstate.apiPort}"}
          readinessProbe: {httpGet: {host: 127.0.0.1, path: /readyz, port: 8093}, periodSeconds: 3, timeoutSeconds: 5}
          livenessProbe:
            {httpGet: {host: 127.0.0.1, path: /healthz, port: 8093}, initialDelaySeconds: 60, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 20m, memory: 32Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{name: token, mountPath: /var/run/secrets/tunnel, readOnly: true}]
        volumes:
        - name: token
          projected: {sources: [{serviceAccountToken: {path: token, audience: "system:konnectivity-server"}}]}
