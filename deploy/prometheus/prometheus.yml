# The Prometheus of docker-compose.yml. To use your own Prometheus, add the two lists to its configuration.
rule_files: [alerts.yml]
scrape_configs:
  - job_name: inboxd # the alerts ask for this name
    scrape_interval: 15s
    authorization:
      credentials_file: token # from `inboxd tokens create prometheus`; not needed on loopback
    static_configs:
      - targets: [inboxd:8081]
