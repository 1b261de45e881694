image: {repository: registry.example/tidemark, tag: 1.0.0}
insecure: true
antiAffinityKey: ""
networkPolicy: {enabled: false}
serviceMonitor: {enabled: true}
