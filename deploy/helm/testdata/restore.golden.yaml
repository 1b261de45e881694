---
# Source: tidemark/templates/backup.yaml
# The server reaches the nodes, whatever networkPolicy.clients says.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-backup.to-nodes
  labels:
    app.kubernetes.io/name: tidemark-backup
    app.kubernetes.io/instance: chat-backup
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: tidemark
      app.kubernetes.io/instance: chat
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: grpc}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: tidemark-backup
              app.kubernetes.io/instance: chat-backup

---
# Source: tidemark/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: tidemark
      app.kubernetes.io/instance: chat
  policyTypes: [Ingress]
  ingress:
    # A node joins through the client port of the others.
    - ports: [{port: raft}, {port: grpc}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: tidemark
              app.kubernetes.io/instance: chat
    - ports: [{port: grpc}, {port: http}]
      from: [{"podSelector":{}}]
    - ports: [{port: http}]
      from: [{"podSelector":{}}]

---
# Source: tidemark/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chat
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark
      app.kubernetes.io/instance: chat

---
# Source: tidemark/templates/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: chat
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
data:
  # Only a pod without data needs this, so a change restarts none.
  join: chat.im.svc.cluster.local:7400
  # Only pods of chart 0.1.0 read this. An upgrade leaves it as it is, because they may restart during the rollout.
  tidemark.yaml: |
    Erase-Within: "12h"
    changes-max-age: "168h0m0s"
    changes-max-entries: 50000000
    disk-reserve: "256MiB"
    first-admin: "admin"
    id-filter: "32MiB"
    log-format: "text"
    log-level: "info"
    log-store: "wal"
    retention-interval: "1m0s"
    retention-share: 20
    shutdown-timeout: "15s"
    snapshot-interval: "10s"
    standstill-limit: "30s"
    store-buffer: "20MiB"
    store-cache: "256MiB"
    store-heads: "512MiB"
    trace-ratio: 0.001
    trailing-bytes: "4GiB"
    trailing-time: "10m0s"
    join: chat.im.svc.cluster.local:7400

---
# Source: tidemark/templates/restore.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-chat-0
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
  annotations:
    # The StatefulSet takes the claim over by its name.
    helm.sh/resource-policy: keep
    tidemark/restored: "true"
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 50Gi

---
# Source: tidemark/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
spec:
  selector:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
  ports:
    - {name: grpc, port: 7400, targetPort: grpc}
    - {name: http, port: 7402, targetPort: http}

---
# Source: tidemark/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat-nodes
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  # Members must find each other to become ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
  ports:
    - {name: grpc, port: 7400, targetPort: grpc}
    - {name: raft, port: 7401, targetPort: raft}
    - {name: http, port: 7402, targetPort: http}

---
# Source: tidemark/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chat
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
spec:
  serviceName: chat-nodes
  replicas: 0
  # The first pod cannot become ready without the others.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark
      app.kubernetes.io/instance: chat
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tidemark
        app.kubernetes.io/instance: chat
        app.kubernetes.io/managed-by: Helm
      annotations:
        # The file of settings is a part of the pod, so a pod keeps its settings until the rollout replaces it.
        tidemark/settings: |
          Erase-Within: "12h"
          changes-max-age: "168h0m0s"
          changes-max-entries: 50000000
          disk-reserve: "256MiB"
          first-admin: "admin"
          id-filter: "32MiB"
          log-format: "text"
          log-level: "info"
          log-store: "wal"
          retention-interval: "1m0s"
          retention-share: 20
          shutdown-timeout: "15s"
          snapshot-interval: "10s"
          standstill-limit: "30s"
          store-buffer: "20MiB"
          store-cache: "256MiB"
          store-heads: "512MiB"
          trace-ratio: 0.001
          trailing-bytes: "4GiB"
          trailing-time: "10m0s"
    spec:
      automountServiceAccountToken: false
      # These variables would have the prefix TIDEMARK_ of the node's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: tidemark
                  app.kubernetes.io/instance: chat
      containers:
        - name: tidemark
          image: registry.example/tidemark:1.0.0
          imagePullPolicy: IfNotPresent
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: TIDEMARK_INITIAL_CLUSTER
              valueFrom: {configMapKeyRef: {name: chat, key: initial-cluster, optional: true}}
            - name: TIDEMARK_JOIN
              valueFrom: {configMapKeyRef: {name: chat, key: join, optional: true}}
          args:
            - serve
            - --config=/etc/tidemark/settings/tidemark.yaml
            - --node-id=$(POD)
            - --data-dir=/var/lib/tidemark/data
            - --listen=:7400
            - --raft-listen=:7401
            - --http-listen=:7402
            - --advertise=$(POD).chat-nodes.im.svc.cluster.local:7400
            - --raft-advertise=$(POD).chat-nodes.im.svc.cluster.local:7401
            - --tls-cert=/etc/tidemark/tls/node-$(POD).crt
            - --tls-key=/etc/tidemark/tls/node-$(POD).key
            - --tls-ca=/etc/tidemark/tls/ca.crt
            - --tls-crl=/etc/tidemark/tls/ca.crl
          ports:
            - {name: grpc, containerPort: 7400}
            - {name: raft, containerPort: 7401}
            - {name: http, containerPort: 7402}
          # The HTTP port answers before the store is open. Readiness must not count here: a cluster without a
          # majority would have its remaining pods killed.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources: {"requests":{"cpu":"1","memory":"2Gi"}}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tidemark}
            - {name: settings, mountPath: /etc/tidemark/settings, readOnly: true}
            - {name: tls, mountPath: /etc/tidemark/tls, readOnly: true}
      volumes:
        - name: settings
          downwardAPI:
            items: [{path: tidemark.yaml, fieldRef: {fieldPath: "metadata.annotations['tidemark/settings']"}}]
        - name: tls
          secret:
            secretName: chat-tls
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi

---
# Source: tidemark/templates/restore.yaml
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other values make another one.
  name: chat-restore-a3269d66
  labels:
    app.kubernetes.io/name: tidemark-restore
    app.kubernetes.io/instance: chat-restore
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tidemark-restore
        app.kubernetes.io/instance: chat-restore
        app.kubernetes.io/part-of: chat
        app.kubernetes.io/managed-by: Helm
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      # These variables would have the prefix TIDEMARK_ of the command's own.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: registry.example/tidemark:1.0.0
          imagePullPolicy: IfNotPresent
          args:
            - "restore"
            - "s3://chat/backups/chat/"
            - "--node-id=chat-0"
            - "--data-dir=/var/lib/tidemark/data"
            - "--initial-cluster=chat-0=chat-0.chat-nodes.im.svc.cluster.local:7401"
            - "--log-store=wal"
            - "--to-time=2026-01-05T03:12:00Z"
            - "--s3-endpoint=https://s3.example.com"
            - "--s3-credentials-file=/etc/tidemark/backup/credentials"
          resources: {"requests":{"cpu":"1","memory":"2Gi"}}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {"mountPath":"/var/lib/tidemark","name":"data"}
            - {"mountPath":"/etc/tidemark/backup","name":"bucket","readOnly":true}
      volumes:
        - {"name":"data","persistentVolumeClaim":{"claimName":"data-chat-0"}}
        - {"name":"bucket","secret":{"defaultMode":288,"items":[{"key":"credentials","path":"credentials"}],"secretName":"chat-bucket"}}

---
# Source: tidemark/templates/backup.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: chat-backup
  labels:
    app.kubernetes.io/name: tidemark-backup
    app.kubernetes.io/instance: chat-backup
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  schedule: "*/5 * * * *"
  suspend: true
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: tidemark-backup
        app.kubernetes.io/instance: chat-backup
        app.kubernetes.io/part-of: chat
        app.kubernetes.io/managed-by: Helm
    spec:
      # The next run is the retry.
      backoffLimit: 0
      # A run that hangs, or whose pod cannot start, would hold up all later ones.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels:
            app.kubernetes.io/name: tidemark-backup
            app.kubernetes.io/instance: chat-backup
            app.kubernetes.io/part-of: chat
            app.kubernetes.io/managed-by: Helm
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # These variables would have the prefix TIDEMARK_ of the command's own.
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: registry.example/tidemark:1.0.0
              imagePullPolicy: IfNotPresent
              args:
                - "backup"
                - "s3://chat/backups/chat/"
                - "--full-every=24h"
                - "--endpoints=chat.im.svc.cluster.local:7400"
                - "--keep-for=14d"
                - "--ca=/etc/tidemark/cluster/ca.crt"
                - "--token-file=/etc/tidemark/cluster/token"
                - "--s3-endpoint=https://s3.example.com"
                - "--s3-credentials-file=/etc/tidemark/backup/credentials"
                - "--part-size=16MiB"
              resources: {"requests":{"cpu":"100m","memory":"640Mi"}}
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {"mountPath":"/etc/tidemark/cluster","name":"cluster","readOnly":true}
                - {"mountPath":"/etc/tidemark/backup","name":"bucket","readOnly":true}
          volumes:
            - {"name":"cluster","projected":{"defaultMode":288,"sources":[{"secret":{"items":[{"key":"ca.crt","path":"ca.crt"}],"name":"chat-tls"}},{"secret":{"items":[{"key":"token","path":"token"}],"name":"chat-backup"}}]}}
            - {"name":"bucket","secret":{"defaultMode":288,"items":[{"key":"credentials","path":"credentials"}],"secretName":"chat-bucket"}}
