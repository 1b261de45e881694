image: {repository: registry.example/tidemark, tag: 1.0.0, pullSecrets: [{name: registry}]}
tls: {secretName: chat-tls}
formed: true
replicas: 5
storage: {className: fast}
serviceMonitor: {enabled: true, certSecretName: chat-metrics, labels: {release: prometheus}}
# As after `helm upgrade --reuse-values` from a chart that did not have them.
archive: null
gateway: null
search: null
hooks: null
backup: null
restore: null
podAnnotations: null
podSecurityContext: null
