{{- /* Copies of manifests/rbac (hack/generate.sh). All integration tests use the same roles. */ -}}
{{- $_ := include "endstate.namespace" . -}}
{{ .Files.Get "files/rbac/operator.yaml" }}
{{- if (.Values.hostedControlPlanes).enabled }}
---
{{ .Files.Get "files/rbac/operator-hosted.yaml" }}
{{- end }}
---
{{ .Files.Get "files/rbac/backup.yaml" }}
---
{{ .Files.Get "files/rbac/agent.yaml" }}
---
{{ .Files.Get "files/rbac/autoscaler.yaml" }}
{{- if .Values.rbac.aggregateToUsers }}
---
{{ .Files.Get "files/rbac/users.yaml" }}
---
{{- $admin := .Files.Get "files/rbac/users-admin.yaml" }}
{{- if eq (toString .Values.rbac.aggregateClustersToAdmin) "false" }}
{{- $admin = replace "rbac.authorization.k8s.io/aggregate-to-admin: \"true\"" "endstate.dev/aggregate-to-admin: \"false\"" $admin }}
{{- end }}
{{ $admin }}
{{- end }}
