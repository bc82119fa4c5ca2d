{{- /* Helm never upgrades CRDs in a chart's folder crds/, so they are here. files/ has copies of manifests/crds (hack/generate.sh). */ -}}
{{- if .Values.crds.install }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
---
{{- $text := $.Files.Get $path }}
{{- $note := ternary "helm.sh/resource-policy: keep" "endstate.dev/confirm-delete: \"true\"" (not (not $.Values.crds.keep)) }}
{{- /* This edits the text, because fromYaml would turn large integers into floats. */}}
{{- $text = regexReplaceAll "(?m)^metadata:\n" $text (printf "metadata:\n  annotations:\n    %s\n" $note) }}
{{ $text }}
{{- end }}
{{- end }}
