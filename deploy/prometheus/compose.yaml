# The configuration of Prometheus in ../compose.yaml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [rules.yaml]
scrape_configs:
  - job_name: tidemark
    static_configs:
      - targets: ["n1:7402", "n2:7402", "n3:7402"]
  - job_name: tidemark-gateway
    static_configs:
      - targets: ["gateway:7406"]
  - job_name: tidemark-search
    static_configs:
      - targets: ["search:7409"]
  # By DNS, so that there is no target without the profile.
  - job_name: tidemark-hooks
    dns_sd_configs:
      - {names: [hooks], type: A, port: 7404}
