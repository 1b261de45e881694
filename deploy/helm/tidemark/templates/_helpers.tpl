{{/* The name of all objects, and the start of the names of the pods. */}}
{{- define "tidemark.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{- define "tidemark.selector" -}}
app.kubernetes.io/name: tidemark
app.kubernetes.io/instance: {{ include "tidemark.name" . }}
{{- end }}

{{- define "tidemark.labels" -}}
{{ include "tidemark.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The domain of the names of the pods. */}}
{{- define "tidemark.domain" -}}
{{ include "tidemark.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The name by which clients reach any pod that is ready. */}}
{{- define "tidemark.host" -}}
{{ include "tidemark.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "tidemark.members" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ include "tidemark.name" $ }}-{{ $i }}={{ include "tidemark.name" $ }}-{{ $i }}.{{ include "tidemark.domain" $ }}:7401
{{- end -}}
{{- end }}

{{- define "tidemark.settings" -}}
{{- include "tidemark.checkFlags" (dict "root" . "command" "serve" "key" "server" "flags" .Values.server) }}
{{- range $flag, $value := .Values.server }}
{{- if not (kindIs "invalid" $value) }}
{{ $flag }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Flags and their values as arguments. */}}
{{- define "tidemark.flagArgs" -}}
{{- range $flag, $value := . }}
{{- range $item := kindIs "slice" $value | ternary $value (list $value) }}
{{- /* As JSON, a large number keeps its digits. */}}
{{- if not (kindIs "invalid" $item) }}
- {{ printf "--%s=%s" $flag (kindIs "string" $item | ternary $item (toJson $item)) | toJson }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The default is not in values.yaml, where Helm would merge it with a user's context. */}}
{{- define "tidemark.podSecurityContext" -}}
{{- with .Values.podSecurityContext -}}
securityContext: {{ toJson . }}
{{- else -}}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}
{{- end }}

{{/* The spec of a volume claim. It takes the values of storage. */}}
{{- define "tidemark.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ . }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end }}

{{- define "tidemark.archiveArgs" -}}
{{- $a := .Values.archive | default dict }}
{{- if $a.location }}
{{- if not (or $a.credentialsSecretName (get (.Values.server | default dict) "s3-metadata") .Values.extraEnv) }}
{{- fail "archive.credentialsSecretName must name a secret, unless server.s3-metadata or extraEnv gives the keys" }}
{{- end }}
{{- range $flag, $value := dict "archive" $a.location "archive-grace" $a.grace "s3-endpoint" $a.endpoint "s3-region" $a.region }}
{{- if $value }}
- {{ printf "--%s=%s" $flag $value | toJson }}
{{- end }}
{{- end }}
{{- if $a.credentialsSecretName }}
- --s3-credentials-file=/etc/tidemark/archive/credentials
{{- end }}
{{- else if or $a.endpoint $a.region $a.credentialsSecretName $a.grace }}
{{- fail "archive.location must be set if other values of archive are" }}
{{- end }}
{{- end }}

{{- define "tidemark.scheme" -}}
{{ ternary "HTTP" "HTTPS" .Values.insecure }}
{{- end }}

{{/* The secret that has ca.crt. */}}
{{- define "tidemark.authoritySecret" -}}
{{ if .Values.tls.issuerRef }}{{ include "tidemark.name" . }}-0-tls{{ else }}{{ .Values.tls.secretName }}{{ end }}
{{- end }}
