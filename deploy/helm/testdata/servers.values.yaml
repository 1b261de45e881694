image: {repository: registry.example/tidemark, tag: 1.0.0}
tls: {secretName: chat-tls}
formed: true
serviceMonitor: {enabled: true, certSecretName: chat-metrics, labels: {release: prometheus}}
gateway:
  enabled: true
  tokenSecretName: chat-gateway
  certSecretName: chat-devices
  priorityClassName: front
  podAnnotations: {example.com/team: chat}
  flags: {origins: [https://chat.example.com, https://example.com], max-connections: 1000000, compress: true}
  service: {type: LoadBalancer, port: 443, annotations: {example.com/idle-timeout: "120"}}
search:
  enabled: true
  tokenSecretName: chat-search
  plaintext: true
  flags: {prefix: conv/}
  callers: [{podSelector: {matchLabels: {app: ingress}}}]
hooks:
  backend:
    url: https://api.example.com/tidemark?a=1&b=2
    secretName: chat-hook-backend
    tokenSecretName: chat-hooks
    flags: {prefix: conv/, events: [message, undelivered]}
