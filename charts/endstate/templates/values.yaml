{{- /* Backups take this Secret along. Helm's own have names that the Jobs can't know. */ -}}
apiVersion: v1
kind: Secret
metadata:
  name: endstate-values
  namespace: {{ include "endstate.namespace" . }}
  labels:
    {{- include "endstate.labels" . | nindent 4 }}
data:
  values.json: {{ toJson .Values | b64enc }}
