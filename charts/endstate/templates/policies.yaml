{{- /* `install` is an older name of `deleteProtection`. A missing value (helm upgrade --reuse-values) means true. The other policies are
always installed, because they restrict rights that the chart always grants. */ -}}
{{- $protect := and (ne (toString (.Values.policies).deleteProtection) "false") (ne (toString (.Values.policies).install) "false") -}}
{{- range $path, $_ := .Files.Glob "files/policies/*.yaml" }}
{{- if or $protect (not (has (base $path) (list "delete-protection.yaml" "live-clusters.yaml"))) }}
---
{{ $.Files.Get $path }}
{{- end }}
{{- end }}
