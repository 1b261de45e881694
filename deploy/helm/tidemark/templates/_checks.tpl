{{/*
Fails unless a command has all flags. A flag that is null is not passed on, so null removes a mistyped one.

  root      the context of the chart
  command   its name in flags.yaml
  key       the place of the flags in the values
  flags     the flags and their values
*/}}
{{- define "tidemark.checkFlags" -}}
{{- $known := get (.root.Files.Get "flags.yaml" | fromYaml) .command }}
{{- range $flag, $value := .flags }}
{{- /* A node's file of settings may have keys in any case. */}}
{{- $name := eq $.command "serve" | ternary (lower $flag) $flag }}
{{- if not (or (has $name $known) (kindIs "invalid" $value)) }}
{{- fail (printf "%s.%s is not a flag of tidemark %s; docs/reference/cli.md lists the flags" $.key $flag $.command) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The bytes of a quantity. The API server rewrites quantities, such as 1024Mi as 1Gi. */}}
{{- define "tidemark.bytes" -}}
{{- $unit := regexFind "[kKMGTPE]i?$" (toString .) }}
{{- $bytes := toString . | trimSuffix $unit | float64 }}
{{- range until (get (dict "" 0 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit | upper)) }}
{{- $bytes = mulf $bytes (hasSuffix "i" $unit | ternary 1024 1000) }}
{{- end }}
{{- ceil $bytes | int64 }}
{{- end }}

{{/*
Fails if the volumes of an installed StatefulSet would change. Kubernetes refuses that too, but names no cause, and by
then Helm has changed the other objects. Without a cluster, as in `helm template`, lookup finds nothing.

  root      the context of the chart
  name      the name of the StatefulSet
  key       the place of storage in the values
  storage   its size and className
*/}}
{{- define "tidemark.checkStorage" -}}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name }}
{{- $claim := (first .spec.volumeClaimTemplates).spec }}
{{- $size := $claim.resources.requests.storage }}
{{- $class := $claim.storageClassName | default "" }}
{{- if ne (include "tidemark.bytes" $size) (include "tidemark.bytes" $.storage.size) }}
{{- fail (printf "%s.size is %v, but the StatefulSet %s has %v, and Kubernetes cannot change that; see docs/operate/kubernetes.md#enlarging-the-disks" $.key $.storage.size $.name $size) }}
{{- end }}
{{- if ne $class ($.storage.className | default "") }}
{{- fail (printf "%s.className is %q, but the StatefulSet %s has %q, and Kubernetes cannot change that; see docs/operate/kubernetes.md#enlarging-the-disks" $.key ($.storage.className | default "") $.name $class) }}
{{- end }}
{{- end }}
{{- end }}
