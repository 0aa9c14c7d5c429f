# What each means and what to do stands on the page of docs/operations that its annotation names.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: ashlar
  labels: {release: kube-prometheus-stack}
spec:
  groups:
    - name: ashlar
      rules:
        - alert: AshlarShardWithoutLeader
          # a store that is down says nothing, one that only lags is outvoted by the leader
          expr: 'max by (namespace, shard) (ashlar_shard_has_leader) == 0'
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'Shard {{ $labels.shard }}: no replica knows a leader, its keys are neither read nor written'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarShardWithoutLeader
          # no store is left to speak of a shard that the coordinators have placed
          expr: 'max by (namespace) (ashlar_shards) > (count by (namespace) (count by (namespace, shard) (ashlar_shard_has_leader)) or max by (namespace) (ashlar_shards) * 0)'
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'Shards of which every store is down: their keys are neither read nor written'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarStoreDown
          expr: 'max by (namespace) (ashlar_stores{presence="down"}) > 0'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'A store has been silent for five minutes; shards are short of a replica'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarVoterUnhealthy
          # a rollout takes down one voter after the other for some minutes
          expr: 'max by (namespace) (ashlar_voters_unhealthy) > 0'
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: 'A store or coordinator does not count towards its quorum; ashlar status names it and the reason'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarQuorumAtRisk
          # pods share a node for a while when another one is drained
          expr: 'max by (namespace, process, domain) (ashlar_quorum_at_risk) > 0'
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: 'The loss of one {{ $labels.domain }} would cost a quorum; move the pod {{ $labels.process }} to another'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarCoordinatorsWithoutLeader
          expr: 'max by (namespace) (ashlar_coordinator_leads) < 1'
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'No coordinator leads: nothing is repaired and rollouts wait; reads and writes continue'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarScrapeMissing
          expr: 'absent(ashlar_coordinator_leads) or absent(ashlar_disk_free_bytes)'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'No metrics from stores or coordinators: all are down, or scrapes are refused'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarDiskFull
          expr: 'max by (namespace, pod) (ashlar_alarm{name="disk_full"}) == 1 or max by (namespace, pod) (ashlar_coordinator_disk_full) == 1'
          for: 0m
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} refuses writes: its disk is full'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarDiskSlow
          expr: 'max by (namespace, pod) (ashlar_alarm{name="disk_slow"}) == 1 or max by (namespace, pod) (ashlar_coordinator_disk_slow) == 1'
          for: 0m
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} waits for its disk: a sync takes seconds, others lead its shards'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarDiskDegraded
          expr: 'max by (namespace, pod) (ashlar_alarm{name="disk_degraded"}) == 1 or max by (namespace, pod) (ashlar_coordinator_disk_degraded) == 1'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'The disk of {{ $labels.pod }} is too slow for a leader: syncs take 250 ms or longer'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarDiskFillsUp
          expr: 'ashlar_disk_free_bytes < 512 * 1024 * 1024'
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} has less than 512 MiB left'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarDescriptorsLow
          expr: 'max by (namespace, pod) (ashlar_alarm{name="descriptors_low"}) == 1 or max by (namespace, pod) (ashlar_coordinator_descriptors_low) == 1'
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} may close new connections: it is near its limit of open files'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarReplicaDamaged
          expr: 'max by (namespace) (ashlar_replicas_damaged) > 0 or max by (namespace, pod) (ashlar_alarm{name=~"replica_damaged|replica_unusable"}) == 1'
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'A replica differs from the others or cannot be read'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarReplicaBehind
          expr: 'max by (namespace, pod, shard) (ashlar_shard_lag_entries) > 10000'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Shard {{ $labels.shard }} on {{ $labels.pod }} is far behind its leader'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarRequestsFail
          # by API, so that a busy one does not hide the failures of the other
          expr: 'sum by (namespace, api) (rate(ashlar_requests_total{outcome=~"unavailable|unknown|error"}[5m])) / sum by (namespace, api) (rate(ashlar_requests_total[5m])) > 0.01'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'More than one request in a hundred fails (API: {{ $labels.api }})'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarWritesSlow
          expr: 'histogram_quantile(0.99, sum by (namespace, api, le) (rate(ashlar_request_latency_seconds_bucket{kind=~"put|delete|txn"}[5m]))) > 1'
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: 'More than one write in a hundred takes over a second (API: {{ $labels.api }})'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarLeaderChangesOften
          # a rollout moves a leader about twice for each store
          expr: 'max by (namespace, shard) (increase(ashlar_shard_leader_changes_total[15m])) > 10'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'Shard {{ $labels.shard }} has had more than ten leaders in 15 minutes'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarRolloutHeld
          expr: 'max by (namespace) (ashlar_rollout_held) == 1'
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: 'The automatic rollout of the stores cannot continue'
            runbook: docs/operations/automatic.md#when-a-rollout-is-held
        - alert: AshlarRolloutRejected
          expr: 'max by (namespace) (ashlar_rollout_rejected) == 1'
          labels: {severity: warning}
          annotations:
            summary: 'Git has a revision of the stores that the automatic rollout has rejected'
            runbook: docs/operations/automatic.md#when-a-revision-is-rejected
        - alert: AshlarStopHeld
          expr: 'max by (namespace) (ashlar_stops_held) > 0'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'A store has waited five minutes for the permission to stop; after nine it stops anyway'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarCertificateExpires
          expr: 'min by (namespace, file) (ashlar_certificate_expiry_timestamp_seconds) < time() + 7 * 86400'
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.file }} expires within a week; then the processes refuse each other'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarKeyspaceFull
          expr: 'max by (namespace) (ashlar_keyspaces_full) > 0'
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: '{{ $value }} keyspaces of etcd''s API have used 95 % of their quota: soon they take no new keys'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarLoginsDegraded
          expr: 'max by (namespace) (ashlar_access_problems) > 0'
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: 'The file access has a problem, or an issuer of tokens is unreachable: some clients cannot log in'
            runbook: docs/operations/security.md#when-a-login-fails
        - alert: AshlarAuditLinesLost
          expr: 'sum by (namespace, pod) (increase(ashlar_audit_lines_lost_total[1h])) > 0'
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} has dropped lines of the change log: some changes of keys have no record'
            runbook: docs/operations/audit.md#lost-lines
        - alert: AshlarRestoreUnfinished
          expr: 'max by (namespace, keyspace) (ashlar_restore_unfinished) == 1'
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: 'The restore of the keyspace {{ $labels.keyspace }} is unfinished, so no backup can be made'
            runbook: docs/operations/restore.md#an-interrupted-restore
        - alert: AshlarBackupFailed
          # the last scheduled Job has not succeeded and has no running pod: it cannot start, or has failed
          expr: 'max by (namespace) (kube_cronjob_status_last_schedule_time{cronjob="backup"}) > max by (namespace) (kube_cronjob_status_last_successful_time{cronjob="backup"} or kube_cronjob_created{cronjob="backup"}) unless on (namespace) kube_pod_status_phase{pod=~"backup-.+", phase="Running"} == 1'
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: 'The last backup Job cannot start, or has failed'
            runbook: docs/operations/runbook.md#what-the-alerts-mean
        - alert: AshlarBackupOld
          # one that never succeeded is as old as its CronJob
          expr: 'time() - max by (namespace) (kube_cronjob_status_last_successful_time{cronjob="backup"} or kube_cronjob_created{cronjob="backup"}) > 2 * 86400'
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: 'No backup for two days'
            runbook: docs/operations/backup.md
        - alert: AshlarBackupMissing
          # for a cluster without the CronJob, of which AshlarBackupOld knows nothing
          expr: 'max by (namespace) (ashlar_backup_last_timestamp_seconds) < time() - 2 * 86400 unless on (namespace) kube_cronjob_created{cronjob="backup"}'
          for: 24h
          labels: {severity: warning}
          annotations:
            summary: 'No backup is scheduled, and nobody has taken one lately'
            runbook: docs/operations/backup.md
        - alert: AshlarArchiveOld
          # an end in the future means that the archiver's clock has jumped
          expr: 'abs(time() - max by (namespace) (ashlar_archive_end_timestamp_seconds > 0)) > 120'
          labels: {severity: warning}
          annotations:
            summary: 'Continuous backup has archived nothing for two minutes'
            runbook: docs/operations/backup.md#when-the-alerts-fire
        - alert: AshlarArchiveDegraded
          expr: 'max by (namespace, reason) (ashlar_archive_warning) == 1'
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: 'Continuous backup reports {{ $labels.reason }}'
            runbook: docs/operations/backup.md#when-the-alerts-fire
        - alert: AshlarArchiveGaps
          expr: 'sum by (namespace) (increase(ashlar_archive_gap_seconds_total[1h])) > 60'
          labels: {severity: warning}
          annotations:
            summary: 'More than a minute of the last hour cannot be recovered'
            runbook: docs/operations/backup.md#when-the-alerts-fire
        - alert: AshlarArchiveMissing
          expr: 'max by (namespace) (ashlar_log_reserve_enabled) == 1 unless on (namespace) ashlar_archive_end_timestamp_seconds > 0'
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: 'The stores expect an archiver, and none reports a recoverable period'
            runbook: docs/operations/backup.md#when-the-alerts-fire
