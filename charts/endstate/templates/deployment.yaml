apiVersion: apps/v1
kind: Deployment
metadata:
  name: endstate-operator
  namespace: {{ include "endstate.namespace" . }}
  labels:
    {{- include "endstate.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "endstate.selector" . | nindent 6 }}
  strategy:
    # The number of replicas never decreases during an update, so a standby can always take over.
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels:
        {{- include "endstate.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: endstate-operator
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # After SIGTERM the operator finishes running work, for 30 s at most, and releases its Lease.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: operator
        image: {{ include "endstate.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command: [endstate-operator]
        args:
        # The pod's name is the operator's identity in the Lease. The API server compares it with the name in the pod's token.
        - --identity=$(POD_NAME)
        - --namespace=$(POD_NAMESPACE)
        - --http-address=:{{ .Values.port }}
        - --log-level={{ .Values.logLevel }}
        - {{ printf "--job-image=%s" (include "endstate.image" .) | quote }}
        - {{ printf "--job-pod=%s" (pick .Values "imagePullSecrets" "nodeSelector" "tolerations" | toJson) | quote }}
        {{- /* The default is here, too, for helm upgrade --reuse-values. */}}
        {{- with dig "etcdutlRepository" "gcr.io/etcd-development/etcd" (.Values.backups | default dict) }}
        - {{ printf "--etcdutl-repository=%s" . | quote }}
        {{- end }}
        {{- with (.Values.cache).limitMiB }}
        - --cache-limit-mib={{ int . }}
        {{- end }}
        {{- with (.Values.cache).clusterLimitMiB }}
        - --cluster-cache-limit-mib={{ int . }}
        {{- end }}
        {{- if (.Values.hostedControlPlanes).enabled }}
        - --hosted-control-planes
        {{- range .Values.hostedControlPlanes.egress }}
        - {{ printf "--control-plane-egress=%s" (join "," (prepend (.except | default list) .cidr)) | quote }}
        {{- end }}
        {{- range .Values.hostedControlPlanes.hosts }}
        - {{ printf "--control-plane-hosts=%s" (join "," (prepend (.except | default list) .cidr)) | quote }}
        {{- end }}
        {{- with .Values.hostedControlPlanes.metricsFrom }}
        - {{ printf "--control-plane-metrics-from=%s" (toJson .) | quote }}
        {{- end }}
        {{- $exposure := .Values.hostedControlPlanes.exposure | default dict }}
        {{- if hasKey $exposure "types" }}
        - {{ printf "--control-plane-exposure-types=%s" (join "," $exposure.types | default "None") | quote }}
        {{- end }}
        {{- with $exposure.annotations }}
        - {{ printf "--control-plane-exposure-annotations=%s" (join "," .) | quote }}
        {{- end }}
        {{- end }}
        {{- range .Values.extraArgs }}
        - {{ . | quote }}
        {{- end }}
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: http, containerPort: {{ .Values.port }}, protocol: TCP}
        # The operator first fills its caches. This takes some seconds with tens of thousands of machines.
        startupProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 2
          failureThreshold: 60
        livenessProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 3
        readinessProbe:
          httpGet: {path: /readyz, port: http}
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "endstate.selector" . | nindent 18 }}
        {{- end }}
