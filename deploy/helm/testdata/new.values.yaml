image: {repository: registry.example/tidemark, tag: 1.0.0}
tls: {secretName: chat-tls}
