image: {repository: registry.example/tidemark, tag: 1.0.0}
insecure: true
antiAffinityKey: ""
networkPolicy: {enabled: false}
gateway: {enabled: true, replicas: 1}
search: {enabled: true}
hooks:
  backend: {url: "http://backend:8080/tidemark", secretName: chat-hook-backend, replicas: 1, flags: {insecure: true}}
