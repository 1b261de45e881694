{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "tidemark.name" . }}
  labels:
    {{- include "tidemark.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tidemark.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # A node joins through the client port of the others.
    - ports: [{port: raft}, {port: grpc}]
      from:
        - podSelector:
            matchLabels:
              {{- include "tidemark.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.standbys }}
    - ports: [{port: raft}, {port: grpc}]
      from: {{ toJson . }}
    {{- end }}
    {{- with .Values.networkPolicy.clients }}
    - ports: [{port: grpc}, {port: http}]
      from: {{ toJson . }}
    {{- end }}
    {{- with .Values.networkPolicy.monitors }}
    - ports: [{port: http}]
      from: {{ toJson . }}
    {{- end }}
{{- end }}
