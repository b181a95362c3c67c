# Alert rules for Prometheus. README.md next to this file says what to do when one fires.
groups:
  - name: neurocache
    rules:
      - record: neurocache:hit_ratio:rate5m
        expr: |
          sum by (job) (rate(neurocache_requests_total{cache=~"hit|peer|stale"}[5m]))
            / sum by (job) (rate(neurocache_requests_total{cache!="local"}[5m]))

      - alert: NeuroCacheDown
        expr: up{job="neurocache"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} does not respond."

      - alert: NeuroCacheErrors
        expr: |
          sum by (instance) (rate(neurocache_requests_total{cache="error"}[5m]))
            > 0.02 * sum by (instance) (rate(neurocache_requests_total{cache!="local"}[5m]))
            and sum by (instance) (rate(neurocache_requests_total{cache!="local"}[5m])) > 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "Visitors of {{ $labels.instance }} get errors."

      - alert: NeuroCacheOriginFailing
        expr: neurocache_origin_healthy == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Origin {{ $labels.origin }} fails, as {{ $labels.instance }} sees it."

      - alert: NeuroCacheNoLeader
        expr: max by (job) (neurocache_raft_has_leader) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The cluster has no leader: purges and writes fail."

      - alert: NeuroCacheLeaseLost
        expr: neurocache_lease_held == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has no lease: it may serve purged pages, and serves no uploads."

      # These two cover every kind of problem, also future ones.
      - alert: NeuroCacheProblem
        expr: neurocache_problems{severity="error"} > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.kind }}."

      - alert: NeuroCacheWarning
        expr: neurocache_problems{severity="warning"} > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.kind }}."

      - alert: NeuroCacheSlowHits
        expr: |
          histogram_quantile(0.99, sum by (instance, le) (
            rate(neurocache_request_first_byte_seconds_bucket{cache="hit"}[5m]))) > 0.05
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is slow although it has the pages."

      - alert: NeuroCacheHitRatioDropped
        expr: neurocache:hit_ratio:rate5m < 0.7 * avg_over_time(neurocache:hit_ratio:rate5m[1d])
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Far fewer requests than yesterday are served from the cache."

      - alert: NeuroCacheFollowerLags
        expr: |
          max by (job) (neurocache_raft_commit_index)
            - on (job) group_right neurocache_raft_applied_index > 10000
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is behind in the log."

      - alert: NeuroCacheCertificateExpires
        expr: neurocache_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The certificate of {{ $labels.name }} expires within a week."

      - alert: NeuroCacheReloadFailed
        expr: neurocache_config_last_reload_successful == 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} still uses its old configuration."

      - alert: NeuroCacheFilesRunOut
        expr: process_open_fds{job="neurocache"} / process_max_fds{job="neurocache"} > 0.8
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} will soon reject connections."

      - alert: NeuroCacheCorruption
        expr: increase(neurocache_storage_corrupted_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} found damaged objects and fetches them again."

      - alert: NeuroCacheAccessLogDropped
        expr: rate(neurocache_access_log_dropped_total[5m]) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The access log of {{ $labels.instance }} has gaps."
