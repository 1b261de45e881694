{{- /*
The Job restores the first pod's volume as a cluster of one, which the other pods then join. A Job for each volume
could bind all of them to one machine or zone, because no anti-affinity counts pods that have ended.
*/}}
{{- if (.Values.restore).enabled }}
{{- $name := include "tidemark.name" . }}
{{- if not .Values.formed }}
{{- fail "restore.enabled needs formed=true, so that the other pods join the restored one" }}
{{- end }}
{{- /* Pods with old data would serve the old cluster beside the restored one, at the same address. */}}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- $restored := hasKey (.metadata.annotations | default dict) "tidemark/restored" }}
{{- if and (regexMatch (printf "^data-%s-[0-9]+$" (regexQuoteMeta $name)) .metadata.name) (not $restored) }}
{{- fail (printf "restore.enabled needs new volumes, but the claim %s exists; see docs/operate/kubernetes.md#restoring" .metadata.name) }}
{{- end }}
{{- end }}
{{- $args := list (printf "--node-id=%s-0" $name) "--data-dir=/var/lib/tidemark/data"
  (printf "--initial-cluster=%s-0=%[1]s-0.%s:7401" $name (include "tidemark.domain" .)) }}
{{- with get (.Values.server | default dict) "log-store" }}
{{- $args = append $args (print "--log-store=" .) }}
{{- end }}
{{- with .Values.restore.toTime }}
{{- $args = append $args (print "--to-time=" .) }}
{{- end }}
{{- $claim := printf "data-%s-0" $name }}
{{- $job := dict "root" . "role" "restore" "name" (print $name "-restore") "place" .Values "args" $args
  "mounts" (list (dict "name" "data" "mountPath" "/var/lib/tidemark"))
  "volumes" (list (dict "name" "data" "persistentVolumeClaim" (dict "claimName" $claim))) }}
{{- $pod := include "tidemark.job.pod" $job }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  labels:
    {{- include "tidemark.labels" . | nindent 4 }}
  annotations:
    # The StatefulSet takes the claim over by its name.
    helm.sh/resource-policy: keep
    tidemark/restored: "true"
spec:
  {{- include "tidemark.claim" .Values.storage | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other values make another one.
  name: {{ $job.name | trunc 54 | trimSuffix "-" }}-{{ sha256sum $pod | trunc 8 }}
  labels:
    {{- include "tidemark.server.labels" $job | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    {{- $pod | nindent 4 }}
{{- end }}
