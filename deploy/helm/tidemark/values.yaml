# docs/operate/kubernetes.md says how to install, change, back up and restore a cluster.

# The name of all objects. Empty is the name of the release; set it in a subchart. Never change it for a cluster that
# has data: the pods and their volumes are named after it.
fullnameOverride: ""

image:
  # Required: where you have pushed the image of `make dist`, and its tag. Put a tag like 1.10 in quotes.
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Three or five.
replicas: 3
# Set this once the cluster has formed. A pod without data then joins the cluster, where it would otherwise wait to
# form one. Growing, and replacing a volume, need it.
formed: false
# RollingUpdate restarts the pods in turn when their image or settings change, even if another one is down, which can
# take the majority away. With OnDelete, you delete each pod yourself.
updateStrategy: RollingUpdate

tls:
  # Required unless issuerRef or insecure: a secret with ca.crt and ca.crl, and with node-POD.crt and node-POD.key
  # for each pod. Each pod can read the private keys of the others, which gives it no data that it lacks.
  secretName: ""
  # Whether the secret has ca.crl.
  crl: true
  # In place of secretName: an issuer of cert-manager, such as {name: chat-ca, kind: Issuer}. The chart then requests
  # a certificate for each pod. The issuer must put ca.crt into its secrets, as those of the kinds CA and Vault do.
  issuerRef: {}
  # With issuerRef: also requests the certificate of server.first-admin, into the secret NAME-admin-tls.
  adminCertificate: false
  # With issuerRef: each pod's certificate also has the name that all nodes share, nodes.NAME.tidemark.internal. Turn
  # it off if the issuer refuses that name.
  nodesName: true
# Runs without TLS, and lets anybody who reaches a pod read and delete everything.
insecure: false

# Flags of `tidemark serve`; any other one can be added. These values are its defaults, but id-filter, store-buffer,
# store-cache and store-heads fit the memory that resources asks for. Set those to null, and a node sizes them by its
# limit of memory.
server:
  changes-max-age: 168h0m0s
  changes-max-entries: 50000000
  disk-reserve: 256MiB
  first-admin: admin
  id-filter: 32MiB
  log-format: text
  log-level: info
  log-store: wal
  retention-interval: 1m0s
  retention-share: 20
  shutdown-timeout: 15s
  snapshot-interval: 10s
  standstill-limit: 30s
  store-buffer: 20MiB
  store-cache: 256MiB
  store-heads: 512MiB
  trace-ratio: 0.001
  trailing-bytes: 4GiB
  trailing-time: 10m0s

# An S3-compatible object store, to which policies may move old messages. docs/operate/archive.md says how to change the
# location later. The other flags, such as archive-cache, s3-ca-file and s3-metadata, go into server.
archive:
  # Such as s3://bucket/prefix. Empty is no archive.
  location: ""
  # The defaults are Amazon S3 and us-east-1.
  endpoint: ""
  region: ""
  # Required unless server.s3-metadata or extraEnv gives the keys: a secret whose key `credentials` is a credentials
  # file of AWS. New keys in it restart no pod.
  credentialsSecretName: ""
  # At least as long as you keep backups. Empty is 14d, or the longest keep-for of the backups.
  grace: ""

# The service account of the nodes, such as one that a cloud gives the keys for the archive. Empty is the default one.
serviceAccountName: ""

# More for the container, in the forms of Kubernetes: for example, the file that server.jwt-secret-file names.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

storage:
  # docs/operate/kubernetes.md#enlarging-the-disks says how to raise it later. For a smaller size or another className,
  # run only the last two commands there with that value. Then replace each volume in turn, as if it were lost. Before
  # you delete the next claim, wait until `tidemark member list` shows all pods as voters.
  size: 50Gi
  # Empty for the default class.
  className: ""

resources:
  requests:
    cpu: "1"
    memory: 2Gi

# A pod that is deleted serves this long, until all services have dropped it. Then it drains.
preStopSeconds: 5
# More than preStopSeconds, server.shutdown-timeout and 10 seconds together.
terminationGracePeriodSeconds: 60

# No two pods run with the same value of this label of machines. Empty lets them, for trials.
antiAffinityKey: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
# Replaces the security context of all pods of the chart, which run as the user 65532 otherwise. For OpenShift, which
# chooses the user: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}.
podSecurityContext: {}
clusterDomain: cluster.local

networkPolicy:
  enabled: true
  # Peers of a NetworkPolicy. Clients reach the gRPC and the HTTP port, monitors the HTTP port. The default is all
  # pods of the namespace. Add Prometheus to monitors if it runs in another one.
  clients:
    - podSelector: {}
  monitors:
    - podSelector: {}
  # Standbys at another site reach the Raft and the gRPC port, such as [{ipBlock: {cidr: 10.1.0.1/32}}].
  standbys: []

serviceMonitor:
  # Needs the Prometheus operator.
  enabled: false
  interval: 15s
  labels: {}
  # Required unless insecure: a secret with tls.crt and tls.key of a client. Its principal needs no grant.
  certSecretName: ""

# Scheduled backups. docs/operate/kubernetes.md#backups says how to set them up.
backup:
  enabled: false
  # Required: either a location such as s3://bucket/backups, or a volume claim of your own.
  bucket: ""
  claimName: ""
  # The folder in it. Empty is the name of the objects. A restored cluster needs a new one.
  folder: ""
  # For a bucket, as in archive.
  endpoint: ""
  region: ""
  credentialsSecretName: ""
  serviceAccountName: ""
  # Required unless insecure: a secret whose key `token` is an API key with the verb backup.
  tokenSecretName: ""
  # Each run writes an increment, or a full backup if the newest one is as old as fullEvery.
  schedule: "*/5 * * * *"
  fullEvery: 24h
  # Every moment within this time can be restored, and older backups are deleted. Empty deletes none.
  keepFor: 14d
  # A run that takes longer is stopped. A full backup must fit.
  activeDeadlineSeconds: 21600
  # More flags of `tidemark backup`, such as {part-size: 16MiB}.
  flags: {}
  resources:
    requests:
      cpu: 100m
      # An upload holds about four parts of flags.part-size.
      memory: 640Mi
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Restores the backups that the values of backup name. Follow docs/operate/kubernetes.md#restoring.
# The Job has the resources, nodeSelector and tolerations of the nodes, and the other values of backup.
restore:
  # Runs the Job, and no other pod.
  enabled: false
  # The moment to restore, such as "2026-01-05T03:12:00Z". Empty is the newest one.
  toTime: ""
  # More flags of `tidemark restore`, such as {to-index: 4711}. The Job checks the archive only if archive here names
  # its location. The Job then uses the endpoint and the keys of backup.
  flags: {}

# Gateways hold the connections of devices.
# docs/operate/kubernetes.md#gateways-search-and-hooks says how to make their keys.
gateway:
  enabled: false
  replicas: 2
  # Required unless insecure: a secret whose key `token` is the API key of the gateways.
  tokenSecretName: ""
  # Required unless plaintext or insecure: a secret with tls.crt and tls.key, for the name that devices dial.
  certSecretName: ""
  # Serves devices without TLS, for an ingress or a load balancer that encrypts.
  plaintext: false
  # More flags of `tidemark gateway`, such as {origins: [https://chat.example.com]}.
  # The chart connects the gateways to the search servers if both are without TLS. Otherwise set search here to a URL
  # with a name in the search servers' certificate, and search-ca unless the cluster's authority has signed that
  # certificate. Mount the files that flags name with extraVolumes.
  flags: {}
  service:
    type: ClusterIP
    port: 7405
    annotations: {}
  # Peers of a NetworkPolicy that reach the port for devices. Empty is anybody.
  callers: []
  resources:
    requests:
      cpu: 500m
      memory: 512Mi
  # More than preStopSeconds, flags.drain-time and 5 seconds together.
  terminationGracePeriodSeconds: 60
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Search servers. Each has the whole index on a volume of its own. The values mean the same as those of gateway.
search:
  enabled: false
  replicas: 1
  tokenSecretName: ""
  certSecretName: ""
  plaintext: false
  # More flags of `tidemark search serve`, such as {prefix: conv/}.
  flags: {}
  service:
    type: ClusterIP
    port: 7407
    annotations: {}
  callers: []
  # Change it like the storage of the nodes, with tidemark-search as the name in the labels, and NAME-search as the
  # instance and the StatefulSet.
  storage:
    size: 50Gi
    className: ""
  resources:
    requests:
      cpu: 500m
      memory: 1Gi
  terminationGracePeriodSeconds: 60
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Hooks, by name. The cluster keeps a hook's position under that name, so a renamed hook is a new one.
hooks: {}
#  backend:
#    # Required: where the events are posted, and a secret whose key `secret` signs them.
#    url: https://api.example.com/tidemark
#    secretName: chat-hook-backend
#    # Required unless insecure: a secret whose key `token` is the API key of the hook's servers.
#    tokenSecretName: chat-hooks
#    # One server works, and the others stand by. With {workers: 2} in flags, they divide the users to notify.
#    replicas: 2
#    # More flags of `tidemark hooks serve`. A url with http:// needs {insecure: true}.
#    # For notifications with edits and reactions, add {events: "undelivered,corrected,reacted"}.
#    flags: {prefix: conv/}
#    # Also resources, terminationGracePeriodSeconds, nodeSelector, tolerations, priorityClassName, podAnnotations and
#    # the three extras, as for gateway.
