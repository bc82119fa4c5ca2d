{{- if (.Values.hostedControlPlanes).enabled }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: endstate-control-plane
  labels:
    {{- include "endstate.labels" . | nindent 4 }}
  # Control planes outlive the chart, and no pod can be created whose class is missing.
  annotations: {helm.sh/resource-policy: keep}
value: 1000000000
description: For the pods of Hosted control planes.
{{- end }}
