apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "tidemark.labels" . | nindent 4 }}
data:
  tidemark.yaml: |
    {{- include "tidemark.settings" . | trim | nindent 4 }}
