---
# Source: tidemark/templates/gateway.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-gateway
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: tidemark-gateway
      app.kubernetes.io/instance: chat-gateway
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: callers}]
    - ports: [{port: admin}]
      from: [{"podSelector":{}}]

---
# Source: tidemark/templates/gateway.yaml
# The server reaches the nodes, whatever networkPolicy.clients says.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-gateway.to-nodes
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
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
              app.kubernetes.io/name: tidemark-gateway
              app.kubernetes.io/instance: chat-gateway

---
# Source: tidemark/templates/hooks.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-hooks-backend
  labels:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: tidemark-hooks
      app.kubernetes.io/instance: chat-hooks-backend
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: admin}]
      from: [{"podSelector":{}}]

---
# Source: tidemark/templates/hooks.yaml
# The server reaches the nodes, whatever networkPolicy.clients says.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-hooks-backend.to-nodes
  labels:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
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
              app.kubernetes.io/name: tidemark-hooks
              app.kubernetes.io/instance: chat-hooks-backend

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
# Source: tidemark/templates/search.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-search
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: tidemark-search
      app.kubernetes.io/instance: chat-search
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: callers}]
      from: [{"podSelector":{"matchLabels":{"app":"ingress"}}}]
    - ports: [{port: callers}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: tidemark-gateway
              app.kubernetes.io/instance: chat-gateway
    - ports: [{port: admin}]
      from: [{"podSelector":{}}]

---
# Source: tidemark/templates/search.yaml
# The server reaches the nodes, whatever networkPolicy.clients says.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-search.to-nodes
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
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
              app.kubernetes.io/name: tidemark-search
              app.kubernetes.io/instance: chat-search

---
# Source: tidemark/templates/gateway.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chat-gateway
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-gateway
      app.kubernetes.io/instance: chat-gateway

---
# Source: tidemark/templates/hooks.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chat-hooks-backend
  labels:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-hooks
      app.kubernetes.io/instance: chat-hooks-backend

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
# Source: tidemark/templates/search.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chat-search
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-search
      app.kubernetes.io/instance: chat-search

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
# Source: tidemark/templates/gateway.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat-gateway
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
  annotations: {"example.com/idle-timeout":"120"}
spec:
  type: LoadBalancer
  selector:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
  ports:
    - {name: callers, port: 443, targetPort: callers}

---
# Source: tidemark/templates/gateway.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat-gateway-admin
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: admin
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
  ports:
    - {name: admin, port: 7406, targetPort: admin}

---
# Source: tidemark/templates/hooks.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat-hooks-backend-admin
  labels:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: admin
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
  ports:
    - {name: admin, port: 7404, targetPort: admin}

---
# Source: tidemark/templates/search.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat-search
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
  ports:
    - {name: callers, port: 7407, targetPort: callers}

---
# Source: tidemark/templates/search.yaml
apiVersion: v1
kind: Service
metadata:
  name: chat-search-admin
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: admin
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
  ports:
    - {name: admin, port: 7409, targetPort: admin}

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
# Source: tidemark/templates/gateway.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: chat-gateway
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  # One at a time, and only when its devices have somewhere to go.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-gateway
      app.kubernetes.io/instance: chat-gateway
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tidemark-gateway
        app.kubernetes.io/instance: chat-gateway
        app.kubernetes.io/part-of: chat
        app.kubernetes.io/managed-by: Helm
      annotations: {"example.com/team":"chat"}
    spec:
      automountServiceAccountToken: false
      # These variables would have the prefix TIDEMARK_ of the server's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      priorityClassName: "front"
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: tidemark-gateway
              app.kubernetes.io/instance: chat-gateway
      containers:
        - name: gateway
          image: registry.example/tidemark:1.0.0
          imagePullPolicy: IfNotPresent
          args:
            - "gateway"
            - "--admin-listen=:7406"
            - --endpoints=chat.im.svc.cluster.local:7400
            - --ca=/etc/tidemark/cluster/ca.crt
            - --token-file=/etc/tidemark/cluster/token
            - --device-listen=:7405
            - --device-cert=/etc/tidemark/tls/tls.crt
            - --device-key=/etc/tidemark/tls/tls.key
            - "--compress=true"
            - "--max-connections=1000000"
            - "--origins=https://chat.example.com"
            - "--origins=https://example.com"
          ports:
            - {name: callers, containerPort: 7405}
            - {name: admin, containerPort: 7406}
          # The port answers once the server has reached the cluster, and a search server has opened its index.
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources: {"requests":{"cpu":"500m","memory":"512Mi"}}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: cluster, mountPath: /etc/tidemark/cluster, readOnly: true}
            - {name: tls, mountPath: /etc/tidemark/tls, readOnly: true}
      volumes:
        - name: cluster
          projected:
            defaultMode: 0440
            sources:
              # Only the authority: the secret also has the keys of nodes.
              - secret:
                  name: chat-tls
                  items: [{key: ca.crt, path: ca.crt}]
              - secret:
                  name: chat-gateway
                  items: [{key: token, path: token}]
        - name: tls
          secret: {secretName: chat-devices, defaultMode: 0440}

---
# Source: tidemark/templates/hooks.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: chat-hooks-backend
  labels:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-hooks
      app.kubernetes.io/instance: chat-hooks-backend
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tidemark-hooks
        app.kubernetes.io/instance: chat-hooks-backend
        app.kubernetes.io/part-of: chat
        app.kubernetes.io/managed-by: Helm
    spec:
      automountServiceAccountToken: false
      # These variables would have the prefix TIDEMARK_ of the server's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: tidemark-hooks
              app.kubernetes.io/instance: chat-hooks-backend
      containers:
        - name: hooks
          image: registry.example/tidemark:1.0.0
          imagePullPolicy: IfNotPresent
          args:
            - "hooks"
            - "serve"
            - "--name=backend"
            - "--url=https://api.example.com/tidemark?a=1\u0026b=2"
            - "--secret-file=/etc/tidemark/hook/secret"
            - "--hooks-admin-listen=:7404"
            - --endpoints=chat.im.svc.cluster.local:7400
            - --ca=/etc/tidemark/cluster/ca.crt
            - --token-file=/etc/tidemark/cluster/token
            - "--events=message"
            - "--events=undelivered"
            - "--prefix=conv/"
          ports:
            - {name: admin, containerPort: 7404}
          # The port answers once the server has reached the cluster, and a search server has opened its index.
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources: {}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: cluster, mountPath: /etc/tidemark/cluster, readOnly: true}
            - {"mountPath":"/etc/tidemark/hook","name":"hook","readOnly":true}
      volumes:
        - name: cluster
          projected:
            defaultMode: 0440
            sources:
              # Only the authority: the secret also has the keys of nodes.
              - secret:
                  name: chat-tls
                  items: [{key: ca.crt, path: ca.crt}]
              - secret:
                  name: chat-hooks
                  items: [{key: token, path: token}]
        - {"name":"hook","secret":{"defaultMode":288,"items":[{"key":"secret","path":"secret"}],"secretName":"chat-hook-backend"}}

---
# Source: tidemark/templates/search.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chat-search
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
spec:
  serviceName: chat-search-admin
  # Each pod builds an index of its own, and is not ready until then.
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-search
      app.kubernetes.io/instance: chat-search
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tidemark-search
        app.kubernetes.io/instance: chat-search
        app.kubernetes.io/part-of: chat
        app.kubernetes.io/managed-by: Helm
    spec:
      automountServiceAccountToken: false
      # These variables would have the prefix TIDEMARK_ of the server's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: tidemark-search
              app.kubernetes.io/instance: chat-search
      containers:
        - name: search
          image: registry.example/tidemark:1.0.0
          imagePullPolicy: IfNotPresent
          args:
            - "search"
            - "serve"
            - "--index-dir=/var/lib/tidemark/index"
            - "--search-admin-listen=:7409"
            - --endpoints=chat.im.svc.cluster.local:7400
            - --ca=/etc/tidemark/cluster/ca.crt
            - --token-file=/etc/tidemark/cluster/token
            - --search-listen=:7407
            - --insecure
            - "--prefix=conv/"
          ports:
            - {name: callers, containerPort: 7407}
            - {name: admin, containerPort: 7409}
          # The port answers once the server has reached the cluster, and a search server has opened its index.
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources: {"requests":{"cpu":"500m","memory":"1Gi"}}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: cluster, mountPath: /etc/tidemark/cluster, readOnly: true}
            - {"mountPath":"/var/lib/tidemark","name":"index"}
      volumes:
        - name: cluster
          projected:
            defaultMode: 0440
            sources:
              # Only the authority: the secret also has the keys of nodes.
              - secret:
                  name: chat-tls
                  items: [{key: ca.crt, path: ca.crt}]
              - secret:
                  name: chat-search
                  items: [{key: token, path: token}]
  volumeClaimTemplates:
    - metadata:
        name: index
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi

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
  replicas: 3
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
# Source: tidemark/templates/gateway.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: chat-gateway
  labels:
    app.kubernetes.io/name: tidemark-gateway
    app.kubernetes.io/instance: chat-gateway
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
    release: prometheus
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-gateway
      app.kubernetes.io/instance: chat-gateway
      app.kubernetes.io/component: admin
  endpoints:
    - port: admin
      interval: 15s

---
# Source: tidemark/templates/hooks.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: chat-hooks-backend
  labels:
    app.kubernetes.io/name: tidemark-hooks
    app.kubernetes.io/instance: chat-hooks-backend
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
    release: prometheus
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-hooks
      app.kubernetes.io/instance: chat-hooks-backend
      app.kubernetes.io/component: admin
  endpoints:
    - port: admin
      interval: 15s

---
# Source: tidemark/templates/search.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: chat-search
  labels:
    app.kubernetes.io/name: tidemark-search
    app.kubernetes.io/instance: chat-search
    app.kubernetes.io/part-of: chat
    app.kubernetes.io/managed-by: Helm
    release: prometheus
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark-search
      app.kubernetes.io/instance: chat-search
      app.kubernetes.io/component: admin
  endpoints:
    - port: admin
      interval: 15s

---
# Source: tidemark/templates/servicemonitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: chat
  labels:
    app.kubernetes.io/name: tidemark
    app.kubernetes.io/instance: chat
    app.kubernetes.io/managed-by: Helm
    release: prometheus
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: tidemark
      app.kubernetes.io/instance: chat
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      interval: 15s
      scheme: https
      tlsConfig:
        serverName: chat.im.svc.cluster.local
        ca:
          secret: {name: chat-tls, key: ca.crt}
        cert:
          secret: {name: chat-metrics, key: tls.crt}
        keySecret: {name: chat-metrics, key: tls.key}
