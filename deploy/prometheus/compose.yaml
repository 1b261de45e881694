# The configuration of Prometheus in ../compose.yaml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [rules.yaml]
scrape_configs:
  - job_name: tidemark
    static_configs:
      - targets: ["n1:7402", "n2:7402", "n3:7402"]
