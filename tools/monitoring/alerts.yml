# Alert rules for ringkv. docs/monitoring.md has a section for each, which says what to run.
# After a change, run `promtool test rules *_test.yml`.
groups:
  - name: ringkv
    rules:
      - alert: RingkvNodeDown
        expr: up{job=~"ringkv.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus can't scrape {{ $labels.instance }}."

      - alert: RingkvMemberDown
        # A node that waits for a plan has no cluster and no rack yet, and is nobody's member.
        expr: |
          min by (job, member) (
            ringkv_member_up
              unless on (job, instance) ringkv_node_info{cluster_id="", rack=""}
              unless on (job, instance, member) ringkv_member_cut_off == 1) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} is down, or some nodes can't reach it."

      - alert: RingkvLinkCut
        expr: (ringkv_member_cut_off == 1) * on (job, instance) group_left (name) ringkv_node_info
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} and {{ $labels.member }} can't reach each other, although both are running."

      - alert: RingkvSiteUnreachable
        expr: min by (job, site_name) (ringkv_site_members_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.site_name }} is down, or some nodes can't reach it."

      # A member that is down makes its site lag too, but RingkvMemberDown reports that.
      - alert: RingkvSiteLags
        expr: |
          max by (job, site_name) (ringkv_site_lag_seconds and ringkv_site_members_up == ringkv_site_members) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.site_name }} has lacked writes for minutes, although all its members are up."

      - alert: RingkvPartitionsUnavailable
        expr: max by (job) (ringkv_partitions_unavailable) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no quorum, so requests for their keys fail."

      - alert: RingkvRequestsFailing
        expr: |
          sum by (job) (rate(ringkv_request_errors_total{code=~"UNKNOWN_OUTCOME|UNAVAILABLE|OVERLOADED"}[2m]))
            / sum by (job) (rate(ringkv_requests_total[2m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 1% of the requests fail or have an unknown outcome."

      - alert: RingkvSlowRequests
        expr: |
          histogram_quantile(0.99,
            sum by (job, op, le) (rate(ringkv_request_duration_seconds_bucket{op=~"get|put|update|delete"}[2m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The 99th percentile of {{ $labels.op }} requests is above 100 ms."

      - alert: RingkvNotConverging
        expr: ringkv_convergence_lag_seconds > 300 and ringkv_member_up == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lacked writes of {{ $labels.member }} for more than 5 minutes."

      - alert: RingkvHintsStuck
        expr: ringkv_hints > 0 and ringkv_member_up == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't deliver its hints to {{ $labels.member }}, which is up."

      - alert: RingkvBucketNearlyFull
        expr: max by (job, bucket) (ringkv_bucket_limit_used_ratio) >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Bucket {{ $labels.bucket }} has reached {{ $value | humanizePercentage }} of its size limit."

      - alert: RingkvDiskLow
        expr: ringkv_disk_free_bytes < 2 * ringkv_disk_reserve_bytes and ringkv_ready == 1
        labels: {severity: warning}
        annotations:
          summary: "The free disk space of {{ $labels.instance }} is below twice its reserve."

      - alert: RingkvPutsRefused
        expr: ringkv_puts_refused == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses puts because its disk is full."

      - alert: RingkvDiskStalled
        expr: ringkv_disk_stalled == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs or is very slow."

      - alert: RingkvCompactionBehind
        expr: avg_over_time(ringkv_compaction_backlog_ratio[10m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Compaction on {{ $labels.instance }} is behind, which can slow writes. Write less, give its volume more throughput, or add nodes."

      # The last line is for damage that a node finds while it starts, before its first scrape.
      - alert: RingkvStoreDamaged
        expr: |
          increase(ringkv_store_fences_total[1h]) > 0
            or increase(ringkv_damaged_files_total[1h]) > 0
            or (ringkv_damaged_files_total > 0 and time() - process_start_time_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.instance }} has failed or found a damaged file within the last hour."

      - alert: RingkvClockSkew
        expr: ringkv_clock_skew_seconds > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is more than 2 seconds off the cluster's."

      - alert: RingkvRingChangeStuck
        expr: |
          max by (job) (ringkv_ring_change_under_way) == 1
            and sum by (job) (rate(ringkv_transfer_bytes_total[2m])) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The ring is being changed, but no data has moved for 30 minutes."

      # A cluster that has never had a backup reports 0, and stays quiet.
      - alert: RingkvBackupStale
        expr: abs(time() - max by (job) (ringkv_last_backup_timestamp_seconds > 0)) > 36 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The latest finished backup began more than 36 hours ago, or its time lies in the future."

      - alert: RingkvBackupNeverWorked
        expr: >-
          max by (job) (ringkv_last_backup_attempt_timestamp_seconds) > 0
          and max by (job) (ringkv_last_backup_timestamp_seconds) == 0
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: "Backups have been tried for 12 hours, and none has finished."

      # Backups with --moment off miss no moment, so they don't raise this alert.
      - alert: RingkvBackupMomentStale
        expr: >-
          time() - max by (job) (ringkv_last_backup_moment_timestamp_seconds) > 36 * 3600
          and time() - max by (job) (ringkv_last_backup_missed_moment_timestamp_seconds > 0) < 36 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Backups finish without the moment that they want, and none has had one for 36 hours."

      # A node without a certificate reports 0. A node that issues its own renews it when a third of the lifetime is left.
      - alert: RingkvCertificateExpiring
        expr: >-
          (ringkv_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
          unless ringkv_certificate_expiry_timestamp_seconds{kind="node"} - time()
          > ignoring (kind) group_left () (ringkv_certificate_lifetime_seconds > 0) / 4
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.kind }} certificate of {{ $labels.instance }} expires within 14 days."
