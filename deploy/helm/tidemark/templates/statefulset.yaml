{{- $archive := .Values.archive | default dict -}}
{{- include "tidemark.checkStorage" (dict "root" . "name" (include "tidemark.name" .) "key" "storage" "storage" .Values.storage) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "tidemark.name" . }}
  labels:
    {{- include "tidemark.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "tidemark.name" . }}-nodes
  replicas: {{ if (.Values.restore).enabled }}0{{ else }}{{ .Values.replicas }}{{ end }}
  # The first pod cannot become ready without the others.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  updateStrategy: {type: {{ .Values.updateStrategy }}}
  selector:
    matchLabels:
      {{- include "tidemark.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "tidemark.labels" . | nindent 8 }}
      annotations:
        {{- range $key, $value := .Values.podAnnotations }}
        {{ toJson $key }}: {{ toJson $value }}
        {{- end }}
        # The file of settings is a part of the pod, so a pod keeps its settings until the rollout replaces it.
        tidemark/settings: |
          {{- include "tidemark.settings" . | trim | nindent 10 }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ toJson . }}
      {{- end }}
      # These variables would have the prefix TIDEMARK_ of the node's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- include "tidemark.podSecurityContext" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ toJson . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- if .Values.antiAffinityKey }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ .Values.antiAffinityKey }}
              labelSelector:
                matchLabels:
                  {{- include "tidemark.selector" . | nindent 18 }}
      {{- end }}
      containers:
        - name: tidemark
          image: {{ required "image.repository must name the image" .Values.image.repository }}:{{ required "image.tag must name the version" .Values.image.tag }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: TIDEMARK_INITIAL_CLUSTER
              valueFrom: {configMapKeyRef: {name: {{ include "tidemark.name" . }}, key: initial-cluster, optional: true}}
            - name: TIDEMARK_JOIN
              valueFrom: {configMapKeyRef: {name: {{ include "tidemark.name" . }}, key: join, optional: true}}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          args:
            - serve
            - --config=/etc/tidemark/settings/tidemark.yaml
            - --node-id=$(POD)
            - --data-dir=/var/lib/tidemark/data
            - --listen=:7400
            - --raft-listen=:7401
            - --http-listen=:7402
            - --advertise=$(POD).{{ include "tidemark.domain" . }}:7400
            - --raft-advertise=$(POD).{{ include "tidemark.domain" . }}:7401
            {{- if .Values.insecure }}
            - --insecure
            {{- else }}
            - --tls-cert=/etc/tidemark/tls/node-$(POD).crt
            - --tls-key=/etc/tidemark/tls/node-$(POD).key
            - --tls-ca=/etc/tidemark/tls/ca.crt
            {{- if and .Values.tls.crl (not .Values.tls.issuerRef) }}
            - --tls-crl=/etc/tidemark/tls/ca.crl
            {{- end }}
            {{- end }}
            {{- with include "tidemark.archiveArgs" . | trim }}
            {{- . | nindent 12 }}
            {{- end }}
          ports:
            - {name: grpc, containerPort: 7400}
            - {name: raft, containerPort: 7401}
            - {name: http, containerPort: 7402}
          # The HTTP port answers before the store is open. Readiness must not count here: a cluster without a
          # majority would have its remaining pods killed.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: {{ include "tidemark.scheme" . }}}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: {{ include "tidemark.scheme" . }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: {{ include "tidemark.scheme" . }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              sleep: {seconds: {{ .Values.preStopSeconds }}}
          resources: {{ toJson .Values.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tidemark}
            - {name: settings, mountPath: /etc/tidemark/settings, readOnly: true}
            {{- if not .Values.insecure }}
            - {name: tls, mountPath: /etc/tidemark/tls, readOnly: true}
            {{- end }}
            {{- if $archive.credentialsSecretName }}
            - {name: archive, mountPath: /etc/tidemark/archive, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: settings
          downwardAPI:
            items: [{path: tidemark.yaml, fieldRef: {fieldPath: "metadata.annotations['tidemark/settings']"}}]
        {{- if not .Values.insecure }}
        - name: tls
          {{- if .Values.tls.issuerRef }}
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ include "tidemark.authoritySecret" . }}
                  items: [{key: ca.crt, path: ca.crt}]
              {{- /* All five, so that growing does not change the template and restart the pods. */}}
              {{- range $i := until (max 5 (int .Values.replicas) | int) }}
              {{- $pod := printf "%s-%d" (include "tidemark.name" $) $i }}
              - secret:
                  name: {{ $pod }}-tls
                  optional: true
                  items: [{key: tls.crt, path: node-{{ $pod }}.crt}, {key: tls.key, path: node-{{ $pod }}.key}]
              {{- end }}
          {{- else }}
          secret:
            secretName: {{ required "tls.secretName must name a secret with certificates, unless tls.issuerRef or insecure is set" .Values.tls.secretName }}
            defaultMode: 0440
          {{- end }}
        {{- end }}
        {{- with $archive.credentialsSecretName }}
        - name: archive
          secret:
            secretName: {{ toJson . }}
            defaultMode: 0440
            items: [{key: credentials, path: credentials}]
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "tidemark.claim" .Values.storage | nindent 8 }}
