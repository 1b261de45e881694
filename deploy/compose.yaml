# Three nodes, a gateway, a search server, Prometheus and Grafana on one machine, for trying Tidemark out:
#
#     docker compose -f deploy/compose.yaml up
#
# The nodes are at 127.0.0.1:7400, :7410 and :7420, with HTTP and the console at :7402, :7412 and :7422. The gateway is
# at :7405, search at :7407, and the dashboard at http://127.0.0.1:3000. Nobody signs in, so all ports are published on
# loopback only.
#
# The profile "hooks" also posts events to your backend, which must listen on an address that containers can reach:
#
#     echo "whsec_$(openssl rand -base64 32)" > deploy/hooks.secret && chmod 644 deploy/hooks.secret
#     export COMPOSE_PROFILES=hooks HOOKS_URL=http://host.docker.internal:8080/tidemark
#     docker compose -f deploy/compose.yaml up
#
# compose.archive.yaml adds an object store for old messages.
name: tidemark

x-node: &node
  build:
    context: ..
    dockerfile: deploy/Dockerfile
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: on-failure
  stop_grace_period: 30s

x-settings: &settings
  TIDEMARK_INSECURE: "true"
  TIDEMARK_LISTEN: ":7400"
  TIDEMARK_RAFT_LISTEN: ":7401"
  TIDEMARK_HTTP_LISTEN: ":7402"
  TIDEMARK_INITIAL_CLUSTER: n1=n1:7401,n2=n2:7401,n3=n3:7401

x-server: &server
  <<: *node
  depends_on:
    n1: {condition: service_healthy}
    n2: {condition: service_healthy}
    n3: {condition: service_healthy}

x-cluster: &cluster
  TIDEMARK_INSECURE: "true"
  TIDEMARK_ENDPOINTS: n1:7400,n2:7400,n3:7400

services:
  n1:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: n1
      TIDEMARK_RAFT_ADVERTISE: n1:7401
      TIDEMARK_ADVERTISE: 127.0.0.1:7400
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7402:7402"]
    volumes: ["n1:/var/lib/tidemark"]
  n2:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: n2
      TIDEMARK_RAFT_ADVERTISE: n2:7401
      TIDEMARK_ADVERTISE: 127.0.0.1:7410
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:7412:7402"]
    volumes: ["n2:/var/lib/tidemark"]
  n3:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: n3
      TIDEMARK_RAFT_ADVERTISE: n3:7401
      TIDEMARK_ADVERTISE: 127.0.0.1:7420
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:7422:7402"]
    volumes: ["n3:/var/lib/tidemark"]
  gateway:
    <<: *server
    command: [gateway, "--device-listen=:7405", "--admin-listen=:7406", "--search=http://search:7407"]
    environment:
      <<: *cluster
      TIDEMARK_ORIGINS: ${ORIGINS:-}
    healthcheck: {test: [CMD, tidemark, health, "--http-listen=127.0.0.1:7406"]}
    ports: ["127.0.0.1:7405:7405"]
  search:
    <<: *server
    command:
      [search, serve, --index-dir=/var/lib/tidemark/index, "--search-listen=:7407", "--search-admin-listen=:7409"]
    environment:
      <<: *cluster
      TIDEMARK_ORIGINS: ${ORIGINS:-}
    healthcheck: {test: [CMD, tidemark, health, "--http-listen=127.0.0.1:7409"]}
    ports: ["127.0.0.1:7407:7407"]
    volumes: ["search:/var/lib/tidemark"]
  hooks:
    <<: *server
    profiles: [hooks]
    command:
      - hooks
      - serve
      - --name=backend
      - --url=${HOOKS_URL:-http://host.docker.internal:8080/tidemark}
      - --secret-file=/run/secrets/hooks
      - --events=message,revision,deleted,participants,undelivered
      - --hooks-admin-listen=:7404
    environment: *cluster
    healthcheck: {test: [CMD, tidemark, health, "--http-listen=127.0.0.1:7404"]}
    extra_hosts: ["host.docker.internal:host-gateway"]
    secrets: [hooks]
  prometheus:
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus/compose.yaml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/rules.yaml:/etc/prometheus/rules.yaml:ro
  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/tidemark.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/datasource.yaml:/etc/grafana/provisioning/datasources/prometheus.yaml:ro
      - ./grafana/dashboard.json:/etc/grafana/tidemark.json:ro

volumes:
  n1:
  n2:
  n3:
  search:

secrets:
  hooks: {file: hooks.secret}
