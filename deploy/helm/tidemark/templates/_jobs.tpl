{{/* The folder of the backups, as the commands name it. It takes the context of the chart. */}}
{{- define "tidemark.backup.folder" -}}
{{- $b := .Values.backup | default dict }}
{{- if and $b.bucket $b.claimName }}
{{- fail "set backup.bucket or backup.claimName, not both" }}
{{- else if not (or $b.bucket $b.claimName) }}
{{- fail "backup.bucket or backup.claimName must say where the backups are" }}
{{- end }}
{{- $root := $b.bucket | default "file:///backups" | trimSuffix "/" }}
{{- printf "%s/%s/" $root ($b.folder | default (include "tidemark.name" .)) }}
{{- end }}

{{/*
The pod of a backup or a restore, which both reach the folder of the backups.

  root      the context of the chart
  role      backup or restore: the command, and the place of its flags in the values
  name      the name of its objects
  args      the arguments after the folder
  mounts, volumes   what only this kind has
  place     the values with its resources, nodeSelector and tolerations
*/}}
{{- define "tidemark.job.pod" -}}
{{- $all := .root.Values }}
{{- $b := $all.backup | default dict }}
{{- $flags := (get $all .role).flags }}
{{- include "tidemark.checkFlags" (dict "root" .root "command" .role "key" (print .role ".flags") "flags" $flags) }}
{{- $mounts := concat .mounts ($b.extraVolumeMounts | default list) }}
{{- $volumes := concat .volumes ($b.extraVolumes | default list) }}
{{- $args := concat (list .role (include "tidemark.backup.folder" .root)) .args }}
{{- range $flag, $value := dict "s3-endpoint" $b.endpoint "s3-region" $b.region }}
{{- if $value }}
{{- $args = append $args (printf "--%s=%s" $flag $value) }}
{{- end }}
{{- end }}
{{- with $b.credentialsSecretName }}
{{- $args = append $args "--s3-credentials-file=/etc/tidemark/backup/credentials" }}
{{- $mounts = append $mounts (dict "name" "bucket" "mountPath" "/etc/tidemark/backup" "readOnly" true) }}
{{- $items := list (dict "key" "credentials" "path" "credentials") }}
{{- $volumes = append $volumes (dict "name" "bucket" "secret" (dict "secretName" . "defaultMode" 0440 "items" $items)) }}
{{- end }}
{{- with $b.claimName }}
{{- $mounts = append $mounts (dict "name" "backups" "mountPath" "/backups" "readOnly" (eq $.role "restore")) }}
{{- $volumes = append $volumes (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" .)) }}
{{- end }}
{{- if and $b.bucket (not (or $b.credentialsSecretName $b.extraEnv (get ($flags | default dict) "s3-metadata"))) }}
{{- fail (printf "backup.credentialsSecretName must name a secret, unless %s.flags.s3-metadata or backup.extraEnv gives the keys" .role) }}
{{- end -}}
metadata:
  labels:
    {{- include "tidemark.server.labels" . | nindent 4 }}
  {{- with $b.podAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with $b.serviceAccountName }}
  serviceAccountName: {{ toJson . }}
  {{- end }}
  # These variables would have the prefix TIDEMARK_ of the command's own.
  enableServiceLinks: false
  {{- include "tidemark.podSecurityContext" .root | nindent 2 }}
  {{- with $all.image.pullSecrets }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  {{- with $b.priorityClassName }}
  priorityClassName: {{ toJson . }}
  {{- end }}
  {{- with .place.nodeSelector }}
  nodeSelector: {{ toJson . }}
  {{- end }}
  {{- with .place.tolerations }}
  tolerations: {{ toJson . }}
  {{- end }}
  containers:
    - name: {{ .role }}
      image: {{ $all.image.repository }}:{{ $all.image.tag }}
      imagePullPolicy: {{ $all.image.pullPolicy }}
      {{- with $b.extraEnv }}
      env: {{ toJson . }}
      {{- end }}
      args:
        {{- range $args }}
        - {{ toJson . }}
        {{- end }}
        {{- with include "tidemark.flagArgs" $flags | trim }}
        {{- . | nindent 8 }}
        {{- end }}
      resources: {{ toJson (.place.resources | default dict) }}
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      {{- with $mounts }}
      volumeMounts:
        {{- range . }}
        - {{ toJson . }}
        {{- end }}
      {{- end }}
  {{- with $volumes }}
  volumes:
    {{- range . }}
    - {{ toJson . }}
    {{- end }}
  {{- end }}
{{- end }}
