{{- range $hook, $own := .Values.hooks }}
{{- $args := list "hooks" "serve" (print "--name=" $hook) (print "--url=" $own.url)
  "--secret-file=/etc/tidemark/hook/secret" "--hooks-admin-listen=:7404" }}
{{- $secret := dict "secretName" $own.secretName "defaultMode" 0440 "items" (list (dict "key" "secret" "path" "secret")) }}
{{- $server := dict "root" $ "role" "hooks" "command" "hooks serve" "key" (print "hooks." $hook) "values" $own
  "name" (printf "%s-hooks-%s" (include "tidemark.name" $) $hook) "args" $args "admin" 7404
  "mounts" (list (dict "name" "hook" "mountPath" "/etc/tidemark/hook" "readOnly" true))
  "volumes" (list (dict "name" "hook" "secret" $secret)) }}
---
apiVersion: apps/v1
kind: Deployment
{{ include "tidemark.server.metadata" $server }}
spec:
  {{- include "tidemark.server.pods" $server | nindent 2 }}
{{- include "tidemark.server.objects" $server }}
{{- end }}
