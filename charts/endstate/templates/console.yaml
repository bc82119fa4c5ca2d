{{- if (.Values.console).enabled }}
{{- $namespace := include "endstate.namespace" . }}
{{- /* Its own name, or the operator's Service, budget and network policy would select its pods. */}}
{{- $labels := include "endstate.labels" . | replace "name: endstate-operator" "name: endstate-console" }}
{{- $selector := include "endstate.selector" . | replace "name: endstate-operator" "name: endstate-console" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: endstate-console
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
---
# It only watches. Everything else is done with the viewer's token.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-console
  labels: {{- $labels | nindent 4 }}
rules:
- apiGroups: [endstate.dev]
  resources: [clusters, machinesets, machines, hosts, repairs, changebudgets, releasechannels, backuptargets, clusterrestores, metricsources,
    repairpolicies]
  verbs: [list, watch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [endstate-operator]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: endstate-console
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: endstate-console}
subjects: [{kind: ServiceAccount, name: endstate-console, namespace: {{ $namespace }}}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: endstate-console
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.console.replicas | default 1 }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $labels | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: endstate-console
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: console
        image: {{ include "endstate.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command: [kubectl-endstate]
        args:
        - console
        - --team
        - --address=*
        - --port=8642
        {{- range .Values.console.extraArgs }}
        - {{ . | quote }}
        {{- end }}
        ports:
        - {name: http, containerPort: 8642, protocol: TCP}
        livenessProbe:
          httpGet: {path: /healthz, port: http}
          initialDelaySeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: http}
          periodSeconds: 5
          timeoutSeconds: 5
        resources: {{- toYaml .Values.console.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: endstate-console
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
  - {name: http, port: 80, targetPort: http, protocol: TCP}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: endstate-console
  namespace: {{ $namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $selector | nindent 6 }}
  policyTypes: [Ingress, Egress]
  {{- with .Values.console.from }}
  ingress:
  - from: {{- toYaml . | nindent 4 }}
    ports:
    - {port: http, protocol: TCP}
  {{- else }}
  ingress: []
  {{- end }}
  egress:
  - ports:
    {{- range .Values.networkPolicy.egressPorts }}
    - {port: {{ . }}, protocol: TCP}
    {{- end }}
{{- end }}
{{- end }}
