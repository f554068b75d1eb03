# Like prometheus.yml, for a cluster that requires TLS and tokens. Make these two files in this file's folder:
#   kvctl tls ca > ringkv-ca.pem
#   (umask 077; kvctl token create prometheus --role monitor > ringkv.token)
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: ringkv
    scheme: https
    tls_config:
      ca_file: ringkv-ca.pem
    authorization:
      credentials_file: ringkv.token
    static_configs:
      - targets:
          - 127.0.0.1:7413
          - 127.0.0.1:7423
          - 127.0.0.1:7433
          - 127.0.0.1:7443
          - 127.0.0.1:7453
