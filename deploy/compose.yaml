# Three nodes, Prometheus and Grafana on one machine, for trying Tidemark out:
#
#     docker compose -f deploy/compose.yaml up
#
# The nodes are at 127.0.0.1:7400, :7410 and :7420, and the dashboard is at http://127.0.0.1:3000. Nobody signs in,
# so all ports are published on loopback only.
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

services:
  n1:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: n1
      TIDEMARK_RAFT_ADVERTISE: n1:7401
      TIDEMARK_ADVERTISE: 127.0.0.1:7400
    ports: ["127.0.0.1:7400:7400"]
    volumes: ["n1:/var/lib/tidemark"]
  n2:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: n2
      TIDEMARK_RAFT_ADVERTISE: n2:7401
      TIDEMARK_ADVERTISE: 127.0.0.1:7410
    ports: ["127.0.0.1:7410:7400"]
    volumes: ["n2:/var/lib/tidemark"]
  n3:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: n3
      TIDEMARK_RAFT_ADVERTISE: n3:7401
      TIDEMARK_ADVERTISE: 127.0.0.1:7420
    ports: ["127.0.0.1:7420:7400"]
    volumes: ["n3:/var/lib/tidemark"]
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
