# Each alert fires in one case, and stays quiet in a similar one. Samples are a minute apart.
rule_files: [rules.yaml]
tests:
  - name: TidemarkNotScraped fires
    input_series:
      - {series: 'up{job="tidemark", instance="n1"}', values: '0x30'}
    alert_rule_test:
      - alertname: TidemarkNotScraped
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Prometheus has no metrics of any node, so no other alert can fire.
              runbook: docs/runbooks.md#tidemarknotscraped
  - name: TidemarkNotScraped is quiet
    input_series:
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
    alert_rule_test: [{alertname: TidemarkNotScraped, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkNodeDown fires
    input_series:
      - {series: 'up{job="tidemark", instance="n1"}', values: '1 0x29'}
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0 stale'}
    alert_rule_test:
      - alertname: TidemarkNodeDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: critical}
            exp_annotations:
              summary: A node does not answer.
              runbook: docs/runbooks.md#tidemarknodedown
  - name: TidemarkNodeDown is quiet
    input_series:
      - {series: 'up{job="tidemark", instance="n1"}', values: '1x30'}
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
      - {series: 'up{job="other", instance="x"}', values: '0x30'}
    alert_rule_test: [{alertname: TidemarkNodeDown, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkMemberUnreachable fires
    input_series:
      - {series: 'tidemark_raft_unreachable_member{job="tidemark", instance="n1", node_id="n2"}', values: '1x30'}
    alert_rule_test:
      - alertname: TidemarkMemberUnreachable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, node_id: n2, severity: critical}
            exp_annotations:
              summary: A member is not reached by another one.
              runbook: docs/runbooks.md#tidemarkmemberunreachable
  - name: TidemarkMemberUnreachable is quiet
    input_series:
      - {series: 'tidemark_raft_unreachable_member{job="tidemark", instance="n1", node_id="n2"}', values: '0x22 1 0x7'}
    alert_rule_test: [{alertname: TidemarkMemberUnreachable, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkNodeRestarts fires
    input_series:
      - {series: 'process_start_time_seconds{job="tidemark", instance="n1"}', values: '1x9 2x4 3x4 4x10'}
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
    alert_rule_test:
      - alertname: TidemarkNodeRestarts
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: A node ends and starts again and again.
              runbook: docs/runbooks.md#tidemarknoderestarts
  - name: TidemarkNodeRestarts is quiet
    input_series:
      - {series: 'process_start_time_seconds{job="tidemark", instance="n1"}', values: '1x9 2x20'}
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
    alert_rule_test: [{alertname: TidemarkNodeRestarts, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkNoLeader fires
    input_series:
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n1"}', values: '0x30'}
    alert_rule_test:
      - alertname: TidemarkNoLeader
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, severity: critical}
            exp_annotations:
              summary: The cluster has no leader, and takes no writes.
              runbook: docs/runbooks.md#tidemarknoleader
  - name: TidemarkNoLeader is quiet
    input_series:
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n1"}', values: '0x30'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n2"}', values: '1x30'}
    alert_rule_test: [{alertname: TidemarkNoLeader, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkLeaderChanges fires
    input_series:
      - {series: 'tidemark_raft_leader_changes_total{job="tidemark", instance="n1"}', values: '0+2x30'}
    alert_rule_test:
      - alertname: TidemarkLeaderChanges
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, severity: warning}
            exp_annotations:
              summary: The leader changes again and again.
              runbook: docs/runbooks.md#tidemarkleaderchanges
  - name: TidemarkLeaderChanges is quiet
    input_series:
      - {series: 'tidemark_raft_leader_changes_total{job="tidemark", instance="n1"}', values: '0x15 10x15'}
    alert_rule_test: [{alertname: TidemarkLeaderChanges, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkFollowerLags fires
    input_series:
      - {series: 'tidemark_raft_staleness_seconds{job="tidemark", instance="n1"}', values: '0+60x30'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n2"}', values: '1x30'}
    alert_rule_test:
      - alertname: TidemarkFollowerLags
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: A node is more than ten seconds behind the leader.
              runbook: docs/runbooks.md#tidemarkfollowerlags
  - name: TidemarkFollowerLags is quiet
    input_series:
      - {series: 'tidemark_raft_staleness_seconds{job="tidemark", instance="n1"}', values: '0+60x30'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n2"}', values: '0x30'}
    alert_rule_test: [{alertname: TidemarkFollowerLags, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkStandstill fires
    input_series:
      - {series: 'tidemark_raft_standstill_seconds{job="tidemark", instance="n1"}', values: '0x22 9 0x7'}
    alert_rule_test:
      - alertname: TidemarkStandstill
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: critical}
            exp_annotations:
              summary: A node has work, and makes no progress.
              runbook: docs/runbooks.md#tidemarkstandstill
  - name: TidemarkStandstill is quiet
    input_series:
      - {series: 'tidemark_raft_standstill_seconds{job="tidemark", instance="n1"}', values: '1x30'}
    alert_rule_test: [{alertname: TidemarkStandstill, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkFsyncSlow fires
    input_series:
      - {series: 'tidemark_raft_log_append_seconds_bucket{job="tidemark", instance="n1", le="0.01"}', values: '0+0x30'}
      - {series: 'tidemark_raft_log_append_seconds_bucket{job="tidemark", instance="n1", le="0.5"}', values: '0+100x30'}
      - {series: 'tidemark_raft_log_append_seconds_bucket{job="tidemark", instance="n1", le="+Inf"}', values: '0+100x30'}
    alert_rule_test:
      - alertname: TidemarkFsyncSlow
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: One in a hundred syncs of the log takes more than 100 ms.
              runbook: docs/runbooks.md#tidemarkfsyncslow
  - name: TidemarkFsyncSlow is quiet
    input_series:
      - {series: 'tidemark_raft_log_append_seconds_bucket{job="tidemark", instance="n1", le="0.01"}', values: '0+100x30'}
      - {series: 'tidemark_raft_log_append_seconds_bucket{job="tidemark", instance="n1", le="0.5"}', values: '0+100x30'}
      - {series: 'tidemark_raft_log_append_seconds_bucket{job="tidemark", instance="n1", le="+Inf"}', values: '0+100x30'}
    alert_rule_test: [{alertname: TidemarkFsyncSlow, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkDiskFilling fires
    input_series:
      - {series: 'tidemark_disk_free_bytes{job="tidemark", instance="n1"}', values: '15x30'}
      - {series: 'tidemark_disk_size_bytes{job="tidemark", instance="n1"}', values: '100x30'}
    alert_rule_test:
      - alertname: TidemarkDiskFilling
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: A disk is more than 80 % full.
              runbook: docs/runbooks.md#tidemarkdiskfilling
  - name: TidemarkDiskFilling is quiet
    input_series:
      - {series: 'tidemark_disk_free_bytes{job="tidemark", instance="n1"}', values: '25x30'}
      - {series: 'tidemark_disk_size_bytes{job="tidemark", instance="n1"}', values: '100x30'}
    alert_rule_test: [{alertname: TidemarkDiskFilling, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkDiskAlmostFull fires
    input_series:
      - {series: 'tidemark_disk_free_bytes{job="tidemark", instance="n1"}', values: '5x30'}
      - {series: 'tidemark_disk_size_bytes{job="tidemark", instance="n1"}', values: '100x30'}
    alert_rule_test:
      - alertname: TidemarkDiskAlmostFull
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: critical}
            exp_annotations:
              summary: A disk is more than 90 % full, or close to the reserve of its node.
              runbook: docs/runbooks.md#tidemarkdiskalmostfull
  - name: TidemarkDiskAlmostFull is quiet
    input_series:
      - {series: 'tidemark_disk_free_bytes{job="tidemark", instance="n1"}', values: '15x30'}
      - {series: 'tidemark_disk_size_bytes{job="tidemark", instance="n1"}', values: '100x30'}
      - {series: 'tidemark_disk_reserve_bytes{job="tidemark", instance="n1"}', values: '1x30'}
    alert_rule_test: [{alertname: TidemarkDiskAlmostFull, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkCertificateExpires fires
    input_series:
      - {series: 'tidemark_tls_expiry_timestamp_seconds{job="tidemark", instance="n1"}', values: '1123200x30'}
    alert_rule_test:
      - alertname: TidemarkCertificateExpires
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: The certificate of a node expires within 14 days.
              runbook: docs/runbooks.md#tidemarkcertificateexpires
  - name: TidemarkCertificateExpires is quiet
    input_series:
      - {series: 'tidemark_tls_expiry_timestamp_seconds{job="tidemark", instance="n1"}', values: '1296000x30'}
    alert_rule_test: [{alertname: TidemarkCertificateExpires, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkKeysUnusable fires
    input_series:
      - {series: 'tidemark_tls_files_broken{job="tidemark", instance="n1"}', values: '0x30'}
      - {series: 'tidemark_auth_token_keys_broken{job="tidemark", instance="n1"}', values: '1x30'}
    alert_rule_test:
      - alertname: TidemarkKeysUnusable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: A node cannot use its new TLS files, or read the keys for tokens.
              runbook: docs/runbooks.md#tidemarkkeysunusable
  - name: TidemarkKeysUnusable is quiet
    input_series:
      - {series: 'tidemark_tls_files_broken{job="tidemark", instance="n1"}', values: '0x15 1 0x14'}
    alert_rule_test: [{alertname: TidemarkKeysUnusable, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkInsecure fires
    input_series:
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '1x30'}
    alert_rule_test:
      - alertname: TidemarkInsecure
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: Anybody who reaches a node can read and delete everything.
              runbook: docs/runbooks.md#tidemarkinsecure
  - name: TidemarkInsecure is quiet
    input_series:
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x30'}
    alert_rule_test: [{alertname: TidemarkInsecure, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkCallsRefused fires
    input_series:
      - {series: 'tidemark_rpc_calls_refused_total{job="tidemark", instance="n1", limit="bytes"}', values: '0+60x30'}
    alert_rule_test:
      - alertname: TidemarkCallsRefused
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, limit: bytes, severity: warning}
            exp_annotations:
              summary: A node refuses calls because too much is in flight.
              runbook: docs/runbooks.md#tidemarkcallsrefused
  - name: TidemarkCallsRefused is quiet
    input_series:
      - {series: 'tidemark_rpc_calls_refused_total{job="tidemark", instance="n1", limit="bytes"}', values: '0x10 9x20'}
    alert_rule_test: [{alertname: TidemarkCallsRefused, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkNodesDiffer fires
    input_series:
      - {series: 'tidemark_comparison_difference{job="tidemark", instance="n1", command="audit"}', values: '0x10 1x20'}
    alert_rule_test:
      - alertname: TidemarkNodesDiffer
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, command: audit, severity: critical}
            exp_annotations:
              summary: An audit or a verification of digests has found a difference between nodes.
              runbook: docs/runbooks.md#tidemarknodesdiffer
  - name: TidemarkNodesDiffer is quiet
    input_series:
      - {series: 'tidemark_comparison_difference{job="tidemark", instance="n1", command="audit"}', values: '0x30'}
    alert_rule_test: [{alertname: TidemarkNodesDiffer, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkComparisonTooOld fires
    input_series:
      - {series: 'tidemark_comparison_timestamp_seconds{job="tidemark", instance="n1", command="audit"}', values: '-200000x30'}
    alert_rule_test:
      - alertname: TidemarkComparisonTooOld
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, command: audit, severity: warning}
            exp_annotations:
              summary: The nodes have not been compared for two days.
              runbook: docs/runbooks.md#tidemarkcomparisontooold
  - name: TidemarkComparisonTooOld is quiet
    input_series:
      - {series: 'tidemark_comparison_timestamp_seconds{job="tidemark", instance="n1", command="audit"}', values: '-100000x30'}
    alert_rule_test: [{alertname: TidemarkComparisonTooOld, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkClocksApart fires
    input_series:
      - {series: 'tidemark_raft_clock_offset_seconds{job="tidemark", instance="n1", node_id="n2"}', values: '-2x30'}
      - {series: 'tidemark_raft_clock_error_seconds{job="tidemark", instance="n1", node_id="n2"}', values: '0.1x30'}
    alert_rule_test:
      - alertname: TidemarkClocksApart
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, node_id: n2, severity: warning}
            exp_annotations:
              summary: The clock of a member is more than 500 ms off.
              runbook: docs/runbooks.md#tidemarkclocksapart
  - name: TidemarkClocksApart is quiet
    input_series:
      - {series: 'tidemark_raft_clock_offset_seconds{job="tidemark", instance="n1", node_id="n2"}', values: '0.7x30'}
      - {series: 'tidemark_raft_clock_error_seconds{job="tidemark", instance="n1", node_id="n2"}', values: '0.4x30'}
    alert_rule_test: [{alertname: TidemarkClocksApart, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkRetentionHeldBack fires
    input_series:
      - {series: 'tidemark_raft_clock_agreed{job="tidemark", instance="n1"}', values: '0x200'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n1"}', values: '1x200'}
    alert_rule_test:
      - alertname: TidemarkRetentionHeldBack
        eval_time: 180m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: Nothing is deleted by age, because the clocks disagree.
              runbook: docs/runbooks.md#tidemarkretentionheldback
  - name: TidemarkRetentionHeldBack is quiet
    input_series:
      - {series: 'tidemark_raft_clock_agreed{job="tidemark", instance="n1"}', values: '0x60 1x140'}
      - {series: 'tidemark_raft_is_leader{job="tidemark", instance="n1"}', values: '1x200'}
    alert_rule_test: [{alertname: TidemarkRetentionHeldBack, eval_time: 180m, exp_alerts: []}]

  - name: TidemarkSnapshotInstallsRepeat fires
    input_series:
      - {series: 'tidemark_raft_snapshots_installed_total{job="tidemark", instance="n1"}', values: '0x4 1x4 2x4 3x15'}
    alert_rule_test:
      - alertname: TidemarkSnapshotInstallsRepeat
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: A node needs one snapshot after the other.
              runbook: docs/runbooks.md#tidemarksnapshotinstallsrepeat
  - name: TidemarkSnapshotInstallsRepeat is quiet
    input_series:
      - {series: 'tidemark_raft_snapshots_installed_total{job="tidemark", instance="n1"}', values: '0x10 1x20'}
    alert_rule_test: [{alertname: TidemarkSnapshotInstallsRepeat, eval_time: 25m, exp_alerts: []}]

  - name: TidemarkErasureOverdue fires
    input_series:
      - {series: 'tidemark_erasure_pending_seconds{job="tidemark", instance="n1"}', values: '3000+60x30'}
      - {series: 'tidemark_erasure_deadline_seconds{job="tidemark", instance="n1"}', values: '3600x30'}
    alert_rule_test:
      - alertname: TidemarkErasureOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, severity: warning}
            exp_annotations:
              summary: Removed text is not erased from a server's files in time.
              runbook: docs/runbooks.md#tidemarkerasureoverdue
  - name: TidemarkErasureOverdue fires for a search server
    input_series:
      - {series: 'tidemark_search_unerased_seconds{job="search", instance="s1"}', values: '3000+60x30'}
      - {series: 'tidemark_search_erasure_deadline_seconds{job="search", instance="s1"}', values: '3600x30'}
    alert_rule_test:
      - alertname: TidemarkErasureOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: search, instance: s1, severity: warning}
            exp_annotations:
              summary: Removed text is not erased from a server's files in time.
              runbook: docs/runbooks.md#tidemarkerasureoverdue
  - name: TidemarkErasureOverdue is quiet
    input_series:
      - {series: 'tidemark_erasure_pending_seconds{job="tidemark", instance="n1"}', values: '1800+60x30'}
      - {series: 'tidemark_erasure_deadline_seconds{job="tidemark", instance="n1"}', values: '3600x30'}
    alert_rule_test: [{alertname: TidemarkErasureOverdue, eval_time: 30m, exp_alerts: []}]

  - name: TidemarkCacheTooSmall fires
    input_series:
      - {series: 'tidemark_store_memory_short{job="tidemark", instance="n1", flag="--id-filter"}', values: '0x30 1x40'}
    alert_rule_test:
      - alertname: TidemarkCacheTooSmall
        eval_time: 70m
        exp_alerts:
          - exp_labels: {job: tidemark, instance: n1, flag: --id-filter, severity: warning}
            exp_annotations:
              summary: A cache of the store is too small.
              description: Raise --id-filter.
              runbook: docs/runbooks.md#tidemarkcachetoosmall
  - name: TidemarkCacheTooSmall is quiet
    input_series:
      - {series: 'tidemark_store_memory_short{job="tidemark", instance="n1", flag="--id-filter"}', values: '0x30 1x10 0x30'}
    alert_rule_test: [{alertname: TidemarkCacheTooSmall, eval_time: 60m, exp_alerts: []}]

  - name: TidemarkBackupTooOld fires
    input_series:
      - {series: 'tidemark_rpc_calls_total{job="tidemark", instance="n1", method="Backup", code="OK"}', values: '1x1700'}
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x1700'}
    alert_rule_test:
      - alertname: TidemarkBackupTooOld
        eval_time: 1680m
        exp_alerts:
          - exp_labels: {job: tidemark, severity: warning}
            exp_annotations:
              summary: No node has delivered a backup for 26 hours.
              description: No restore point is known.
              runbook: docs/runbooks.md#tidemarkbackuptooold
  - name: TidemarkBackupTooOld is quiet
    input_series:
      - {series: 'tidemark_rpc_calls_total{job="tidemark", instance="n1", method="Backup", code="OK"}', values: '1x999 2x700'}
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x1700'}
    alert_rule_test: [{alertname: TidemarkBackupTooOld, eval_time: 1680m, exp_alerts: []}]
  - name: TidemarkBackupTooOld fires although stale backups succeed, and names the restore point from before a restart
    input_series:
      - series: 'tidemark_rpc_calls_total{job="tidemark", instance="n1", method="Backup", code="OK"}'
        values: '0+1x1700'
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x1700'}
      - series: 'tidemark_rpc_backup_restore_point_timestamp_seconds{job="tidemark", instance="n1"}'
        values: '0x59 3600x40 0x1600'
    alert_rule_test:
      - alertname: TidemarkBackupTooOld
        eval_time: 1680m
        exp_alerts:
          - exp_labels: {job: tidemark, severity: warning}
            exp_annotations:
              summary: No node has delivered a backup for 26 hours.
              description: The newest backup restores up to 1970-01-01 01:00:00 +0000 UTC.
              runbook: docs/runbooks.md#tidemarkbackuptooold
  - name: TidemarkBackupTooOld fires if there were only stale backups
    input_series:
      - series: 'tidemark_rpc_calls_total{job="tidemark", instance="n1", method="Backup", code="OK"}'
        values: '0+1x1700'
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x1700'}
      - series: 'tidemark_rpc_backup_restore_point_timestamp_seconds{job="tidemark", instance="n1"}'
        values: '0x1700'
    alert_rule_test:
      - alertname: TidemarkBackupTooOld
        eval_time: 1680m
        exp_alerts:
          - exp_labels: {job: tidemark, severity: warning}
            exp_annotations:
              summary: No node has delivered a backup for 26 hours.
              description: No restore point is known.
              runbook: docs/runbooks.md#tidemarkbackuptooold
  - name: TidemarkBackupTooOld is quiet if one node has delivered a backup, and has restarted since
    input_series:
      - series: 'tidemark_rpc_calls_total{job="tidemark", instance="n1", method="Backup", code="OK"}'
        values: '0+1x1700'
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x1700'}
      - series: 'tidemark_rpc_backup_restore_point_timestamp_seconds{job="tidemark", instance="n1"}'
        values: '0x1700'
      - series: 'tidemark_rpc_backup_restore_point_timestamp_seconds{job="tidemark", instance="n2"}'
        values: '0x999 60000x99 0x600'
    alert_rule_test: [{alertname: TidemarkBackupTooOld, eval_time: 1680m, exp_alerts: []}]
  - name: TidemarkBackupTooOld is quiet after an upgrade, before the first backup with a restore point
    input_series:
      - series: 'tidemark_rpc_calls_total{job="tidemark", instance="n1", method="Backup", code="OK"}'
        values: '0+1x1700'
      - {series: 'tidemark_insecure{job="tidemark", instance="n1"}', values: '0x1700'}
      - series: 'tidemark_rpc_backup_restore_point_timestamp_seconds{job="tidemark", instance="n1"}'
        values: '_x1600 0x100'
    alert_rule_test: [{alertname: TidemarkBackupTooOld, eval_time: 1680m, exp_alerts: []}]

  - name: the rate and the latency of a cluster are those of all its leaders
    input_series:
      - {series: 'tidemark_rpc_messages_appended_total{job="tidemark", instance="n1"}', values: '0+60x30'}
      - {series: 'tidemark_rpc_messages_appended_total{job="tidemark", instance="n2"}', values: '0+120x30'}
      - {series: 'tidemark_rpc_append_seconds_bucket{job="tidemark", instance="n1", le="1"}', values: '0+60x30'}
      - {series: 'tidemark_rpc_append_seconds_bucket{job="tidemark", instance="n1", le="+Inf"}', values: '0+60x30'}
    promql_expr_test:
      - expr: round(job:tidemark_rpc_messages_appended:rate5m)
        eval_time: 25m
        exp_samples: [{labels: '{job="tidemark"}', value: 3}]
      - expr: round(100 * job:tidemark_rpc_append_seconds:p99_5m)
        eval_time: 25m
        exp_samples: [{labels: '{job="tidemark"}', value: 99}]
