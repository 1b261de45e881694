image: {repository: registry.example/tidemark, tag: "1.10"}
fullnameOverride: chat-tidemark
tls: {issuerRef: {name: chat-ca, kind: Issuer}, adminCertificate: true}
server: {jwt-secret-file: /etc/tidemark/jwt/secret}
extraEnv: [{name: GOMEMLIMIT, value: 1500MiB}]
extraVolumes: [{name: jwt, secret: {secretName: chat-jwt}}]
extraVolumeMounts: [{name: jwt, mountPath: /etc/tidemark/jwt, readOnly: true}]
serviceMonitor: {enabled: true, certSecretName: chat-metrics}
priorityClassName: databases
podAnnotations: {example.com/team: chat}
podSecurityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
