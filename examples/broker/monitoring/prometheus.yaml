global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: broker
    static_configs:
      - targets: ["n1:8080", "n2:8080", "n3:8080", "n4:8080", "n5:8080"]
