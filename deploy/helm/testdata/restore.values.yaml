image: {repository: registry.example/tidemark, tag: 1.0.0}
tls: {secretName: chat-tls}
formed: true
# A node accepts a key in any case, and null removes a mistyped one.
server: {Erase-Within: 12h, log-levle: null}
backup:
  enabled: true
  bucket: s3://chat/backups/
  endpoint: https://s3.example.com
  credentialsSecretName: chat-bucket
  tokenSecretName: chat-backup
  flags: {part-size: 16MiB}
restore: {enabled: true, toTime: "2026-01-05T03:12:00Z"}
