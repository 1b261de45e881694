{{/*
Gateways, search servers and hook servers stand in front of the cluster. These templates take one kind of them:

  root      the context of the chart
  role      gateway, search or hooks
  command   its name in flags.yaml
  name      the name of its objects
  key       the place of its values, for errors
  values    its values
  args      its command, and the flags that only this kind has
  port      the port of its callers, if it has any
  portFlags the X of --X-listen, --X-cert and --X-key
  admin     the port of its health checks and metrics
  mounts, volumes   what only this kind has

Their app.kubernetes.io/name differs from that of the nodes, whose services and disruption budget select by it.
*/}}
{{- define "tidemark.server.selector" -}}
app.kubernetes.io/name: tidemark-{{ .role }}
app.kubernetes.io/instance: {{ .name }}
{{- end }}

{{- define "tidemark.server.labels" -}}
{{ include "tidemark.server.selector" . }}
app.kubernetes.io/part-of: {{ include "tidemark.name" .root }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end }}

{{- define "tidemark.server.metadata" -}}
{{- /* The limit of a StatefulSet. It also leaves room for "-admin". */}}
{{- if gt (len .name) 52 }}
{{- fail (printf "%s: the name %s is longer than 52 characters" .key .name) }}
{{- end -}}
metadata:
  name: {{ .name }}
  labels:
    {{- include "tidemark.server.labels" . | nindent 4 }}
{{- end }}

{{- define "tidemark.server.args" -}}
{{- $v := .values }}
{{- $insecure := .root.Values.insecure }}
{{- range .args }}
- {{ toJson . }}
{{- end }}
- --endpoints={{ include "tidemark.host" .root }}:7400
{{- if not $insecure }}
- --ca=/etc/tidemark/cluster/ca.crt
- --token-file=/etc/tidemark/cluster/token
{{- end }}
{{- if .port }}
- --{{ .portFlags }}-listen=:{{ .port }}
{{- if and $v.certSecretName $v.plaintext }}
{{- fail (printf "set %s.certSecretName or %[1]s.plaintext, not both" .key) }}
{{- else if $v.certSecretName }}
- --{{ .portFlags }}-cert=/etc/tidemark/tls/tls.crt
- --{{ .portFlags }}-key=/etc/tidemark/tls/tls.key
{{- else if not (or $v.plaintext $insecure) }}
{{- fail (printf "%s.certSecretName must name a secret with a certificate, unless %[1]s.plaintext is set" .key) }}
{{- end }}
{{- if or $v.plaintext $insecure }}
- --insecure
{{- end }}
{{- end }}
{{- include "tidemark.checkFlags" (dict "root" .root "command" .command "key" (print .key ".flags") "flags" $v.flags) }}
{{- include "tidemark.flagArgs" $v.flags }}
{{- end }}

{{/* The volume with the authority and the API key, by which a pod reaches a secure cluster. */}}
{{- define "tidemark.clusterVolume" -}}
- name: cluster
  projected:
    defaultMode: 0440
    sources:
      # Only the authority: the secret also has the keys of nodes.
      - secret:
          name: {{ include "tidemark.authoritySecret" .root }}
          items: [{key: ca.crt, path: ca.crt}]
      - secret:
          name: {{ required (printf "%s.tokenSecretName must name a secret with an API key" .key) .values.tokenSecretName }}
          items: [{key: token, path: token}]
{{- end }}

{{/* The part of a Deployment or StatefulSet that both have. */}}
{{- define "tidemark.server.pods" -}}
{{- $v := .values -}}
{{- $all := .root.Values -}}
replicas: {{ if ($all.restore).enabled }}0{{ else }}{{ hasKey $v "replicas" | ternary $v.replicas 2 }}{{ end }}
selector:
  matchLabels:
    {{- include "tidemark.server.selector" . | nindent 4 }}
template:
  metadata:
    labels:
      {{- include "tidemark.server.labels" . | nindent 6 }}
    {{- with $v.podAnnotations }}
    annotations: {{ toJson . }}
    {{- end }}
  spec:
    automountServiceAccountToken: false
    # These variables would have the prefix TIDEMARK_ of the server's own.
    enableServiceLinks: false
    terminationGracePeriodSeconds: {{ $v.terminationGracePeriodSeconds | default 60 }}
    {{- include "tidemark.podSecurityContext" .root | nindent 4 }}
    {{- with $v.priorityClassName }}
    priorityClassName: {{ toJson . }}
    {{- end }}
    {{- with $all.image.pullSecrets }}
    imagePullSecrets: {{ toJson . }}
    {{- end }}
    {{- with $v.nodeSelector }}
    nodeSelector: {{ toJson . }}
    {{- end }}
    {{- with $v.tolerations }}
    tolerations: {{ toJson . }}
    {{- end }}
    {{- if $all.antiAffinityKey }}
    topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: {{ $all.antiAffinityKey }}
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            {{- include "tidemark.server.selector" . | nindent 12 }}
    {{- end }}
    containers:
      - name: {{ .role }}
        image: {{ $all.image.repository }}:{{ $all.image.tag }}
        imagePullPolicy: {{ $all.image.pullPolicy }}
        {{- with $v.extraEnv }}
        env: {{ toJson . }}
        {{- end }}
        args:
          {{- include "tidemark.server.args" . | trim | nindent 10 }}
        ports:
          {{- with .port }}
          - {name: callers, containerPort: {{ . }}}
          {{- end }}
          - {name: admin, containerPort: {{ .admin }}}
        # The port answers once the server has reached the cluster, and a search server has opened its index.
        startupProbe:
          httpGet: {path: /livez, port: admin}
          periodSeconds: 2
          failureThreshold: 300
        livenessProbe:
          httpGet: {path: /livez, port: admin}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: admin}
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 3
        {{- if .port }}
        lifecycle:
          preStop:
            sleep: {seconds: {{ $all.preStopSeconds }}}
        {{- end }}
        resources: {{ toJson ($v.resources | default dict) }}
        securityContext:
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
        {{- $mounts := concat (.mounts | default list) ($v.extraVolumeMounts | default list) }}
        {{- if or $mounts $v.certSecretName (not $all.insecure) }}
        volumeMounts:
          {{- if not $all.insecure }}
          - {name: cluster, mountPath: /etc/tidemark/cluster, readOnly: true}
          {{- end }}
          {{- if $v.certSecretName }}
          - {name: tls, mountPath: /etc/tidemark/tls, readOnly: true}
          {{- end }}
          {{- range $mounts }}
          - {{ toJson . }}
          {{- end }}
        {{- end }}
    {{- $volumes := concat (.volumes | default list) ($v.extraVolumes | default list) }}
    {{- if or $volumes $v.certSecretName (not $all.insecure) }}
    volumes:
      {{- if not $all.insecure }}
      {{- include "tidemark.clusterVolume" . | nindent 6 }}
      {{- end }}
      {{- with $v.certSecretName }}
      - name: tls
        secret: {secretName: {{ . }}, defaultMode: 0440}
      {{- end }}
      {{- range $volumes }}
      - {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}

{{/* All objects beside the pods. Each kind is a job of its own in Prometheus, as the alerts expect. */}}
{{- define "tidemark.server.objects" -}}
{{- $all := .root.Values }}
{{- if .port }}
---
apiVersion: v1
kind: Service
{{ include "tidemark.server.metadata" . }}
  {{- with .values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .values.service.type }}
  selector:
    {{- include "tidemark.server.selector" . | nindent 4 }}
  ports:
    - {name: callers, port: {{ .values.service.port }}, targetPort: callers}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}-admin
  labels:
    {{- include "tidemark.server.labels" . | nindent 4 }}
    app.kubernetes.io/component: admin
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tidemark.server.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: {{ .admin }}, targetPort: admin}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "tidemark.server.metadata" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "tidemark.server.selector" . | nindent 6 }}
{{- if $all.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "tidemark.server.metadata" . }}
spec:
  podSelector:
    matchLabels:
      {{- include "tidemark.server.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  {{- if or .port $all.networkPolicy.monitors }}
  ingress:
    {{- if .port }}
    - ports: [{port: callers}]
      {{- with .values.callers }}
      from: {{ toJson . }}
      {{- end }}
    {{- if and (eq .role "search") .values.callers ($all.gateway).enabled }}
    {{- $gateway := dict "role" "gateway" "name" (printf "%s-gateway" (include "tidemark.name" .root)) }}
    - ports: [{port: callers}]
      from:
        - podSelector:
            matchLabels:
              {{- include "tidemark.server.selector" $gateway | nindent 14 }}
    {{- end }}
    {{- end }}
    {{- with $all.networkPolicy.monitors }}
    - ports: [{port: admin}]
      from: {{ toJson . }}
    {{- end }}
  {{- end }}
{{ include "tidemark.server.toNodes" . }}
{{- end }}
{{- if $all.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "tidemark.server.metadata" . }}
    {{- with $all.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "tidemark.server.selector" . | nindent 6 }}
      app.kubernetes.io/component: admin
  endpoints:
    - port: admin
      interval: {{ $all.serviceMonitor.interval }}
{{- end }}
{{- end }}

{{- define "tidemark.server.toNodes" -}}
---
# The server reaches the nodes, whatever networkPolicy.clients says.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .name }}.to-nodes
  labels:
    {{- include "tidemark.server.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tidemark.selector" .root | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: grpc}]
      from:
        - podSelector:
            matchLabels:
              {{- include "tidemark.server.selector" . | nindent 14 }}
{{- end }}
