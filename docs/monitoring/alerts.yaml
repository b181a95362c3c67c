# Alert rules for Prometheus. The section "Alerts" of docs/guides/dashboard.md says what to do when one fires.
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
          summary: "{{ $labels.instance }} is not responding."

      - alert: NeuroCacheErrors
        expr: |
          sum by (instance) (rate(neurocache_requests_total{cache="error"}[5m]))
            > 0.02 * sum by (instance) (rate(neurocache_requests_total{cache!="local"}[5m]))
            and sum by (instance) (rate(neurocache_requests_total{cache!="local"}[5m])) > 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "More than 2% of requests to {{ $labels.instance }} are failing."

      - alert: NeuroCacheOriginFailing
        expr: neurocache_origin_healthy == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Requests from {{ $labels.instance }} to the origin {{ $labels.origin }} are failing."

      - alert: NeuroCacheNoLeader
        expr: max by (job) (neurocache_raft_has_leader) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The cluster has no leader, so purges and writes are failing."

      - alert: NeuroCacheLeaseLost
        expr: neurocache_lease_held == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has lost its lease, so it may serve purged pages and cannot serve uploaded objects."

      # The next two rules match every kind of problem, including kinds added in future versions.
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
          summary: "{{ $labels.instance }} is serving cache hits slowly."

      - alert: NeuroCacheHitRatioDropped
        expr: neurocache:hit_ratio:rate5m < 0.7 * avg_over_time(neurocache:hit_ratio:rate5m[1d])
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "The hit ratio is far below its average over the last day."

      - alert: NeuroCacheFollowerLags
        expr: |
          max by (job) (neurocache_raft_commit_index)
            - on (job) group_right neurocache_raft_applied_index > 10000
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is more than 10,000 entries behind in the Raft log."

      - alert: NeuroCacheReloadFailed
        expr: neurocache_config_last_reload_successful == 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} could not load its new configuration and is still using the previous one."

      - alert: NeuroCacheFilesRunOut
        expr: process_open_fds{job="neurocache"} / process_max_fds{job="neurocache"} > 0.8
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is using more than 80% of its file descriptors."

      - alert: NeuroCacheCorruption
        expr: increase(neurocache_storage_corrupted_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} found corrupt objects in its cache and removed them."

      - alert: NeuroCacheAccessLogDropped
        expr: rate(neurocache_access_log_dropped_total[5m]) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is dropping access log lines."
