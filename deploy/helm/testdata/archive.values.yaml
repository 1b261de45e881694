image: {repository: registry.example/tidemark, tag: 1.0.0}
tls: {secretName: chat-tls}
serviceAccountName: chat
archive:
  location: s3://chat/archive
  endpoint: https://s3.example.com
  region: eu-1
  credentialsSecretName: chat-archive
  grace: 30d
