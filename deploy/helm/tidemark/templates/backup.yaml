{{- if (.Values.backup).enabled }}
{{- $b := .Values.backup }}
{{- /* `helm upgrade --reuse-values` brings no defaults that the installed chart did not have. */}}
{{- $args := list (print "--full-every=" ($b.fullEvery | default "24h"))
  (print "--endpoints=" (include "tidemark.host" .) ":7400") }}
{{- with hasKey $b "keepFor" | ternary $b.keepFor "14d" }}
{{- $args = append $args (print "--keep-for=" .) }}
{{- end }}
{{- $mounts := list }}
{{- $volumes := list }}
{{- if not .Values.insecure }}
{{- $args = concat $args (list "--ca=/etc/tidemark/cluster/ca.crt" "--token-file=/etc/tidemark/cluster/token") }}
{{- $mounts = list (dict "name" "cluster" "mountPath" "/etc/tidemark/cluster" "readOnly" true) }}
{{- $volumes = include "tidemark.clusterVolume" (dict "root" . "key" "backup" "values" $b) | fromYamlArray }}
{{- end }}
{{- $job := dict "root" . "role" "backup" "key" "backup" "place" $b "args" $args "mounts" $mounts "volumes" $volumes
  "name" (printf "%s-backup" (include "tidemark.name" .)) }}
apiVersion: batch/v1
kind: CronJob
{{ include "tidemark.server.metadata" $job }}
spec:
  schedule: {{ $b.schedule | default "*/5 * * * *" | toJson }}
  suspend: {{ (.Values.restore).enabled | default false }}
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels:
        {{- include "tidemark.server.labels" $job | nindent 8 }}
    spec:
      # The next run is the retry.
      backoffLimit: 0
      # A run that hangs, or whose pod cannot start, would hold up all later ones.
      activeDeadlineSeconds: {{ $b.activeDeadlineSeconds | default 21600 | int }}
      template:
        {{- include "tidemark.job.pod" $job | nindent 8 }}
{{- if .Values.networkPolicy.enabled }}
{{ include "tidemark.server.toNodes" $job }}
{{- end }}
{{- end }}
