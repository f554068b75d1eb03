# Scrapes the five nodes that `tools/cluster up` starts. Replace the targets with the --http addresses of your nodes.
# Give each cluster a job of its own whose name begins with "ringkv", because the alerts group by job.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: ringkv
    static_configs:
      - targets:
          - 127.0.0.1:7413
          - 127.0.0.1:7423
          - 127.0.0.1:7433
          - 127.0.0.1:7443
          - 127.0.0.1:7453
