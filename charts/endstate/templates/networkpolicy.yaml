{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: endstate-operator
  namespace: {{ include "endstate.namespace" . }}
  labels:
    {{- include "endstate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "endstate.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  {{- with .Values.networkPolicy.metricsFrom }}
  ingress:
  - from:
    {{- toYaml . | nindent 4 }}
    ports:
    - {port: http, protocol: TCP}
  {{- else }}
  ingress: []
  {{- end }}
  egress:
  # DNS, because kubeconfigs often contain host names.
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
  - ports:
    {{- range .Values.networkPolicy.egressPorts }}
    - {port: {{ . }}, protocol: TCP}
    {{- end }}
  {{- if (.Values.hostedControlPlanes).enabled }}
  # A hosted API server listens on the port of its endpoint, which may be any.
  - to:
    - namespaceSelector: {}
      podSelector:
        matchLabels: {endstate.dev/component: apiserver}
  {{- end }}
---
# The Jobs of backups call a bucket, the API server and etcd. Only the Jobs of a restore call one of them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: endstate-backup
  namespace: {{ include "endstate.namespace" . }}
  labels:
    {{- include "endstate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {endstate.dev/component: backup}
  policyTypes: [Ingress, Egress]
  ingress:
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels: {endstate.dev/component: etcd-restore}
    ports:
    - {port: 8443, protocol: TCP}
  egress:
  - {}
{{- end }}
