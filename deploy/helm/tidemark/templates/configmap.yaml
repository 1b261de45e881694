{{- $name := include "tidemark.name" . -}}
{{- $installed := (lookup "v1" "ConfigMap" .Release.Namespace $name).data | default dict -}}
{{- $start := print "initial-cluster: " (include "tidemark.members" .) -}}
{{- if .Values.formed -}}
{{- $start = print "join: " (include "tidemark.host" .) ":7400" -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "tidemark.labels" . | nindent 4 }}
data:
  # Only a pod without data needs this, so a change restarts none.
  {{ $start }}
  # Only pods of chart 0.1.0 read this. An upgrade leaves it as it is, because they may restart during the rollout.
  {{- with get $installed "tidemark.yaml" }}
  tidemark.yaml: {{ toJson . }}
  {{- else }}
  tidemark.yaml: |
    {{- include "tidemark.settings" . | trim | nindent 4 }}
    {{ $start }}
  {{- end }}
