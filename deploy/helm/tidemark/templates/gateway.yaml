{{- /* `helm upgrade --reuse-values` brings no values that the installed chart did not have. */}}
{{- if (.Values.gateway).enabled }}
{{- $args := list "gateway" "--admin-listen=:7406" }}
{{- /* The chart does not know the names in a certificate. Without one, the gateway needs its --insecure. */}}
{{- $plain := and (not (.Values.search).certSecretName) (or .Values.insecure .Values.gateway.plaintext) }}
{{- if and (.Values.search).enabled $plain (not (hasKey (.Values.gateway.flags | default dict) "search")) }}
{{- $args = append $args (printf "--search=http://%s-search.%s.svc.%s:%v"
  (include "tidemark.name" .) .Release.Namespace .Values.clusterDomain .Values.search.service.port) }}
{{- end }}
{{- $server := dict "root" . "role" "gateway" "command" "gateway" "key" "gateway" "values" .Values.gateway
  "name" (printf "%s-gateway" (include "tidemark.name" .))
  "args" $args "portFlags" "device" "port" 7405 "admin" 7406 }}
apiVersion: apps/v1
kind: Deployment
{{ include "tidemark.server.metadata" $server }}
spec:
  # One at a time, and only when its devices have somewhere to go.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  {{- include "tidemark.server.pods" $server | nindent 2 }}
{{- include "tidemark.server.objects" $server }}
{{- end }}
