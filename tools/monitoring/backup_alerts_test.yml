# Like alerts_test.yml, for the alerts that wait for many hours.
rule_files:
  - alerts.yml

# promtool evaluates all rules at each step, so a step of one minute would take five times as long.
evaluation_interval: 5m

tests:
  - name: RingkvBackupStale
    interval: 5m
    input_series:
      # One backup began after a minute, and the next after 37 hours. Node b has heard of neither.
      - series: 'ringkv_last_backup_timestamp_seconds{job="ringkv", instance="a"}'
        values: 60x443 133200x5
      - series: 'ringkv_last_backup_timestamp_seconds{job="ringkv", instance="b"}'
        values: 0x449
      - series: 'ringkv_last_backup_timestamp_seconds{job="ringkv-without-backups", instance="c"}'
        values: 0x449
    alert_rule_test:
      - {eval_time: 36h, alertname: RingkvBackupStale, exp_alerts: []}
      - eval_time: 36h30m
        alertname: RingkvBackupStale
        exp_alerts:
          - exp_labels: {severity: warning, job: ringkv}
            exp_annotations: {summary: "The latest finished backup began more than 36 hours ago, or its time lies in the future."}
      - {eval_time: 37h10m, alertname: RingkvBackupStale, exp_alerts: []}

  - name: RingkvBackupNeverWorked
    interval: 5m
    input_series:
      # The first backup that works ends after 13 hours.
      - series: 'ringkv_last_backup_attempt_timestamp_seconds{job="ringkv", instance="a"}'
        values: 60x170
      - series: 'ringkv_last_backup_timestamp_seconds{job="ringkv", instance="a"}'
        values: 0x155 46000x14
      - series: 'ringkv_last_backup_attempt_timestamp_seconds{job="ringkv-without-backups", instance="c"}'
        values: 0x170
      - series: 'ringkv_last_backup_timestamp_seconds{job="ringkv-without-backups", instance="c"}'
        values: 0x170
    alert_rule_test:
      - {eval_time: 11h, alertname: RingkvBackupNeverWorked, exp_alerts: []}
      - eval_time: 12h30m
        alertname: RingkvBackupNeverWorked
        exp_alerts:
          - exp_labels: {severity: warning, job: ringkv}
            exp_annotations: {summary: "Backups have been tried for 12 hours, and none has finished."}
      - {eval_time: 13h10m, alertname: RingkvBackupNeverWorked, exp_alerts: []}

  - name: RingkvBackupMomentStale
    interval: 5m
    input_series:
      # The first backup has a moment, the one after 24 hours misses it, and the one after 37 hours has one again.
      - series: 'ringkv_last_backup_moment_timestamp_seconds{job="ringkv", instance="a"}'
        values: 60x443 133200x5
      - series: 'ringkv_last_backup_missed_moment_timestamp_seconds{job="ringkv", instance="a"}'
        values: 0x287 86400x161
      - series: 'ringkv_last_backup_moment_timestamp_seconds{job="ringkv-with-moments-off", instance="c"}'
        values: 60x449
      - series: 'ringkv_last_backup_missed_moment_timestamp_seconds{job="ringkv-with-moments-off", instance="c"}'
        values: 0x449
    alert_rule_test:
      - {eval_time: 36h, alertname: RingkvBackupMomentStale, exp_alerts: []}
      - eval_time: 36h30m
        alertname: RingkvBackupMomentStale
        exp_alerts:
          - exp_labels: {severity: warning, job: ringkv}
            exp_annotations: {summary: "Backups finish without the moment that they want, and none has had one for 36 hours."}
      - {eval_time: 37h10m, alertname: RingkvBackupMomentStale, exp_alerts: []}
