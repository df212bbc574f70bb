# Alert rules for Prometheus. muster sends its own alerts without them: see docs/operations.md, section Alerts.
groups:
  - name: muster
    rules:
      - alert: MusterSiteDown
        expr: max(muster_cluster_state{state="critical"}) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Users of the cluster get no pages.
          next: muster status
      - alert: MusterNodeDown
        expr: min by (node) (muster_node_reachable) == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} does not answer.'
          next: muster status
      - alert: MusterAgentSilent
        expr: up{job="muster"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The agent on {{ $labels.instance }} gives no metrics.'
          next: systemctl status muster, on that node
      - alert: MusterRoleBroken
        expr: muster_role_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The role {{ $labels.role }} does not work on {{ $labels.instance }}.'
          next: muster doctor, on that node
      - alert: MusterNoDecisions
        expr: max(muster_decisions_writable) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Settings and roles cannot be changed.
          next: muster status
      - alert: MusterErrors
        expr: >-
          sum(rate(muster_balancer_answers_total{status="5xx"}[5m]))
          > 0.05 * sum(rate(muster_balancer_answers_total[5m]))
          and sum(increase(muster_balancer_answers_total{status="5xx"}[5m])) >= 20
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: More than 5 % of the answers to clients are errors.
          next: muster status; muster report
      - alert: MusterReplicaBehind
        expr: muster_database_lag_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The database on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind the primary.'
          next: muster db status
      - alert: MusterDiskFull
        expr: muster_disk_free_bytes < 0.1 * muster_disk_size_bytes or muster_role_disk_free_bytes < 2 ^ 30
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is almost full.'
          next: muster status
      - alert: MusterSessionsEvicted
        expr: rate(muster_sessions_evicted_total[15m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'memcached on {{ $labels.instance }} deletes sessions, because its memory is full.'
          next: muster settings set cache.poolMiB=MIB
      - alert: MusterRisk
        expr: >-
          max by (code) (muster_risks{code=~"primary-.*|databases-diverged|own-writes-saved|certificate-.*|backup-failed|backup-unchecked|disk-.*|files-away"})
          > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'muster reports the risk {{ $labels.code }}.'
          next: muster status
