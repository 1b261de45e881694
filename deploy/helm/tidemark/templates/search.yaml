{{- if (.Values.search).enabled }}
{{- $server := dict "root" . "role" "search" "command" "search serve" "key" "search" "values" .Values.search
  "name" (printf "%s-search" (include "tidemark.name" .))
  "args" (list "search" "serve" "--index-dir=/var/lib/tidemark/index" "--search-admin-listen=:7409")
  "portFlags" "search" "port" 7407 "admin" 7409
  "mounts" (list (dict "name" "index" "mountPath" "/var/lib/tidemark")) }}
{{- include "tidemark.checkStorage" (dict "root" . "name" $server.name "key" "search.storage" "storage" .Values.search.storage) }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "tidemark.server.metadata" $server }}
spec:
  serviceName: {{ $server.name }}-admin
  # Each pod builds an index of its own, and is not ready until then.
  podManagementPolicy: Parallel
  {{- include "tidemark.server.pods" $server | nindent 2 }}
  volumeClaimTemplates:
    - metadata:
        name: index
      spec:
        {{- include "tidemark.claim" .Values.search.storage | nindent 8 }}
{{- include "tidemark.server.objects" $server }}
{{- end }}
