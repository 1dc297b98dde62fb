---
# Every alert fires when it should, and none does on a healthy swarm. Time begins at 0 (1970).
rule_files:
  - ../../docs/metrics/alerts.yml
evaluation_interval: 10m

tests:
  - name: a healthy swarm
    interval: 10m
    input_series:
      - series: 'quorate_swarm_health_timestamp_seconds{cluster_id="blue"}'
        values: "0+600x4000"
      - series: 'quorate_swarm_findings{cluster_id="blue",severity="error"}'
        values: "0x4000"
      - series: 'quorate_swarm_findings{cluster_id="blue",severity="warning"}'
        values: "3x4000"
      - series: 'quorate_swarm_has_leader{cluster_id="blue"}'
        values: "1x4000"
      - series: 'quorate_swarm_managers{cluster_id="blue"}'
        values: "3x4000"
      - series: 'quorate_swarm_managers_reachable{cluster_id="blue"}'
        values: "3x4000"
      - series: 'quorate_swarm_managers_may_fail{cluster_id="blue"}'
        values: "1x4000"
      - series: 'quorate_swarm_services_below_replicas{cluster_id="blue"}'
        values: "0x4000"
      - series: 'quorate_swarm_certificate_expiry_timestamp_seconds{cluster_id="blue",hostname="m1"}'
        values: "7776000+600x4000"
      - series: 'quorate_swarm_root_ca_expiry_timestamp_seconds{cluster_id="blue"}'
        values: "630720000x4000"
      - series: 'quorate_swarm_state_directory_free_bytes{cluster_id="blue",hostname="m1"}'
        values: "1e10x4000"
      - series: 'quorate_swarm_last_backup_timestamp_seconds{cluster_id="blue"}'
        values: "0+600x4000"
      - series: 'quorate_swarm_backup_copied{cluster_id="blue",target="/srv/backup on store"}'
        values: "1x4000"
      - series: 'quorate_swarm_manager_downtime_seconds{cluster_id="blue"}'
        values: "4x4000"
      - series: 'quorate_swarm_last_drill_timestamp_seconds{cluster_id="blue"}'
        values: "0+600x4000"
      - series: 'quorate_swarm_data_backup_complete{cluster_id="blue"}'
        values: "1x4000"
      - series: 'quorate_swarm_recovery_point_timestamp_seconds{cluster_id="blue"}'
        values: "0+600x4000"
      - series: 'quorate_swarm_data_repository_readable{cluster_id="blue"}'
        values: "1x4000"
      - series: 'quorate_swarm_volume_selected{cluster_id="blue",source="db"}'
        values: "1x4000"
      - series: 'quorate_swarm_volume_backup_timestamp_seconds{cluster_id="blue",source="db",method="dump"}'
        values: "0+600x4000"
      - series: 'quorate_swarm_volume_verification_timestamp_seconds{cluster_id="blue",source="db",result="checked"}'
        values: "0+600x4000"
      - series: 'quorate_swarm_volume_selected{cluster_id="blue",source="cache"}'
        values: "0x4000"
      - series: 'quorate_swarm_volume_verification_timestamp_seconds{cluster_id="blue",source="cache",result="failed"}'
        values: "0x4000"
    promql_expr_test:
      - expr: ALERTS
        eval_time: 600h
        exp_samples: []

  - name: everything is wrong
    interval: 10m
    input_series:
      - series: 'quorate_swarm_health_timestamp_seconds{cluster_id="blue"}'
        values: "0x6000"
      - series: 'quorate_swarm_findings{cluster_id="blue",severity="error"}'
        values: "2x6000"
      - series: 'quorate_swarm_has_leader{cluster_id="blue"}'
        values: "0x6000"
      - series: 'quorate_swarm_managers{cluster_id="blue"}'
        values: "3x6000"
      - series: 'quorate_swarm_managers_reachable{cluster_id="blue"}'
        values: "2x6000"
      - series: 'quorate_swarm_managers_may_fail{cluster_id="blue"}'
        values: "0x6000"
      - series: 'quorate_swarm_services_below_replicas{cluster_id="blue"}'
        values: "1x6000"
      - series: 'quorate_swarm_certificate_expiry_timestamp_seconds{cluster_id="blue",hostname="m1"}'
        values: "2592000x6000"
      - series: 'quorate_swarm_root_ca_expiry_timestamp_seconds{cluster_id="blue"}'
        values: "5184000x6000"
      - series: 'quorate_swarm_state_directory_free_bytes{cluster_id="blue",hostname="m1"}'
        values: "5e8x6000"
      - series: 'quorate_swarm_backup_copied{cluster_id="blue",target="/srv/backup on store"}'
        values: "0x6000"
      - series: 'quorate_swarm_manager_downtime_seconds{cluster_id="blue"}'
        values: "90x6000"
      - series: 'quorate_swarm_last_drill_timestamp_seconds{cluster_id="blue"}'
        values: "0x6000"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", cluster_id="blue"})
        eval_time: 864h
        exp_samples:
          - {labels: '{alertname="SwarmBackupIsNotCopied"}', value: 1}
          - {labels: '{alertname="SwarmBackupStopsManagerLong"}', value: 1}
          - {labels: '{alertname="SwarmCertificateExpires"}', value: 1}
          - {labels: '{alertname="SwarmDrillIsOld"}', value: 1}
          - {labels: '{alertname="SwarmHasErrors"}', value: 1}
          - {labels: '{alertname="SwarmHasNoBackup"}', value: 1}
          - {labels: '{alertname="SwarmHasNoLeader"}', value: 1}
          - {labels: '{alertname="SwarmHealthIsStale"}', value: 1}
          - {labels: '{alertname="SwarmManagerUnreachable"}', value: 1}
          - {labels: '{alertname="SwarmRootCAExpires"}', value: 1}
          - {labels: '{alertname="SwarmServicesBelowReplicas"}', value: 1}
          - {labels: '{alertname="SwarmStandsNoLoss"}', value: 1}
          - {labels: '{alertname="SwarmStateDiskIsFull"}', value: 1}

  - name: a single server
    interval: 10m
    input_series:
      - series: 'quorate_swarm_managers{cluster_id="blue"}'
        values: "1x6"
      - series: 'quorate_swarm_managers_may_fail{cluster_id="blue"}'
        values: "0x6"
    alert_rule_test:
      - {eval_time: 1h, alertname: SwarmStandsNoLoss, exp_alerts: []}

  - name: a backup that is old
    interval: 10m
    input_series:
      - series: 'quorate_swarm_has_leader{cluster_id="blue"}'
        values: "1x400"
      - series: 'quorate_swarm_last_backup_timestamp_seconds{cluster_id="blue"}'
        values: "3600x400"
    promql_expr_test:
      - expr: ALERTS
        eval_time: 27h
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 28h
        exp_samples:
          - {labels: '{alertname="SwarmBackupIsOld"}', value: 1}

  - name: the data backups are in a bad state
    interval: 10m
    input_series:
      - series: 'quorate_swarm_data_backup_copied{cluster_id="blue",target="offsite"}'
        values: "0x6000"
      - series: 'quorate_swarm_data_backup_copied{cluster_id="blue",target="nas"}'
        values: "1x6000"
      - series: 'quorate_swarm_data_backup_complete{cluster_id="blue"}'
        values: "0x6000"
      - series: 'quorate_swarm_recovery_point_timestamp_seconds{cluster_id="blue"}'
        values: "0x6000"
      - series: 'quorate_swarm_data_repository_readable{cluster_id="blue"}'
        values: "1x6000"
      - series: 'quorate_swarm_volume_selected{cluster_id="blue",source="db"}'
        values: "1x6000"
      - series: 'quorate_swarm_volume_selected{cluster_id="blue",source="new"}'
        values: "1x6000"
      - series: 'quorate_swarm_volume_backup_timestamp_seconds{cluster_id="blue",source="db",method="dump"}'
        values: "0x6000"
      - series: 'quorate_swarm_volume_verification_timestamp_seconds{cluster_id="blue",source="db",result="failed"}'
        values: "0x6000"
    promql_expr_test:
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 864h
        exp_samples:
          - {labels: '{alertname="SwarmDataBackupFailed"}', value: 1}
          - {labels: '{alertname="SwarmDataCopyFailed"}', value: 1}
          - {labels: '{alertname="SwarmRecoveryPointIsOld"}', value: 1}
          - {labels: '{alertname="SwarmVolumeFailedVerification", source="db"}', value: 1}
          - {labels: '{alertname="SwarmVolumeHasNoBackup", source="new"}', value: 1}
          - {labels: '{alertname="SwarmVolumeVerificationIsOld", source="db"}', value: 1}

  - name: an unreadable repository does not mean that a volume has no backup
    interval: 10m
    input_series:
      - series: 'quorate_swarm_data_repository_readable{cluster_id="blue"}'
        values: "0x400"
      - series: 'quorate_swarm_volume_selected{cluster_id="blue",source="db"}'
        values: "1x400"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 28h
        exp_samples:
          - {labels: '{alertname="SwarmDataRepositoryIsUnreadable"}', value: 1}

  - name: a recovery point is a backup of the swarm
    interval: 10m
    input_series:
      - series: 'quorate_swarm_has_leader{cluster_id="blue"}'
        values: "1x400"
      - series: 'quorate_swarm_recovery_point_timestamp_seconds{cluster_id="blue"}'
        values: "0+600x400"
      - series: 'quorate_swarm_last_backup_timestamp_seconds{cluster_id="red"}'
        values: "0x400"
      - series: 'quorate_swarm_recovery_point_timestamp_seconds{cluster_id="red"}'
        values: "0+600x400"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 28h
        exp_samples: []

  - name: only a service with a gap raises an alarm
    interval: 10m
    input_series:
      - series: 'quorate_swarm_recovery_gaps{cluster_id="blue",service="db"}'
        values: "0x10"
      - series: 'quorate_swarm_recovery_gaps{cluster_id="blue",service="wiki"}'
        values: "2x10"
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS)
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="SwarmServiceHasRecoveryGap", service="wiki"}', value: 1}
