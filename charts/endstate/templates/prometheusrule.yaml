{{- if .Values.prometheusRule.enabled }}
{{- /* These are the rules of manifests/alerts/endstate.yaml. Only runbook_url and console_url get their beginnings from values. */}}
{{- $rules := .Files.Get "files/alerts/endstate.yaml" | fromYaml }}
{{- with .Values.prometheusRule.runbookBaseUrl }}
{{- $base := trimSuffix "/" . }}
{{- range $group := $rules.groups }}
{{- range $rule := $group.rules }}
{{- $_ := set $rule.annotations "runbook_url" (printf "%s/%s" $base $rule.annotations.runbook_url) }}
{{- end }}
{{- end }}
{{- end }}
{{- $console := (.Values.console).url | default "" | trimSuffix "/" }}
{{- range $group := $rules.groups }}
{{- range $rule := $group.rules }}
{{- if and $console $rule.annotations.console_url }}
{{- $_ := set $rule.annotations "console_url" (print $console $rule.annotations.console_url) }}
{{- else }}
{{- $_ := unset $rule.annotations "console_url" }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: endstate
  namespace: {{ include "endstate.namespace" . }}
  labels:
    {{- include "endstate.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- toYaml $rules | nindent 2 }}
{{- end }}
