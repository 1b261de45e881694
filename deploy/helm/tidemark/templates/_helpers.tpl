{{- define "tidemark.selector" -}}
app.kubernetes.io/name: tidemark
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "tidemark.labels" -}}
{{ include "tidemark.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The domain of the names of the pods. */}}
{{- define "tidemark.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The name by which clients reach any pod that is ready. */}}
{{- define "tidemark.host" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "tidemark.members" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}={{ $.Release.Name }}-{{ $i }}.{{ include "tidemark.domain" $ }}:7401
{{- end -}}
{{- end }}

{{- define "tidemark.settings" -}}
{{- range $flag, $value := .Values.server }}
{{ $flag }}: {{ toJson $value }}
{{- end }}
{{- end }}

{{- define "tidemark.scheme" -}}
{{ ternary "HTTP" "HTTPS" .Values.insecure }}
{{- end }}
