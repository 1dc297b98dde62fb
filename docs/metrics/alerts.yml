---
# Prometheus alerts for the metrics that quorate.swarm writes for the textfile collector of node_exporter.
groups:
  - name: quorate_swarm
    rules:
      - alert: SwarmHasNoLeader
        expr: quorate_swarm_has_leader == 0
        labels:
          severity: critical
        annotations:
          summary: Swarm {{ $labels.cluster_id }} has no leader
          description: No manager reports a leader. Start the missing managers, or run quorate.swarm.recover_quorum.
      - alert: SwarmManagerUnreachable
        expr: quorate_swarm_managers_reachable < quorate_swarm_managers
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Swarm {{ $labels.cluster_id }} has unreachable managers ({{ $value }} reachable)
          description: Run quorate.swarm.health, which names the manager and the remedy.
      - alert: SwarmStandsNoLoss
        expr: quorate_swarm_managers_may_fail == 0 and quorate_swarm_managers > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Swarm {{ $labels.cluster_id }} will lose its quorum if one more manager fails
          description: Bring unreachable managers back, or add managers.
      - alert: SwarmHasErrors
        expr: quorate_swarm_findings{severity="error"} > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} errors in swarm {{ $labels.cluster_id }}"
          description: Run quorate.swarm.health, which lists each error with its remedy.
      - alert: SwarmServicesBelowReplicas
        expr: quorate_swarm_services_below_replicas > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services of swarm {{ $labels.cluster_id }} run fewer tasks than desired"
          description: Run docker service ps --no-trunc for each service that docker service ls shows as incomplete.
      - alert: SwarmCertificateExpires
        expr: quorate_swarm_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: The certificate of {{ $labels.hostname }} expires in {{ $value | humanizeDuration }}
          description: Automatic renewal is overdue. Check that the node's engine is running and can reach the managers.
      - alert: SwarmRootCAExpires
        expr: quorate_swarm_root_ca_expiry_timestamp_seconds - time() < 60 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The root CA of swarm {{ $labels.cluster_id }} expires in {{ $value | humanizeDuration }}
          description: Run docker swarm ca --rotate while all nodes are up.
      - alert: SwarmStateDiskIsFull
        expr: quorate_swarm_state_directory_free_bytes < 1073741824
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize1024 }}B free for the state directory of {{ $labels.hostname }}"
          description: A manager whose disk is full stops, and may lose its raft log.
      - alert: SwarmBackupIsOld
        expr: >-
          time() - quorate_swarm_last_backup_timestamp_seconds > 26 * 3600
          unless on (cluster_id) time() - quorate_swarm_recovery_point_timestamp_seconds <= 26 * 3600
        labels:
          severity: critical
        annotations:
          summary: The last successful backup of swarm {{ $labels.cluster_id }} is {{ $value | humanizeDuration }} old
          description: Run quorate.swarm.backup, and find out why the last runs failed.
      - alert: SwarmHasNoBackup
        expr: >-
          quorate_swarm_has_leader
          unless on (cluster_id) quorate_swarm_last_backup_timestamp_seconds
          unless on (cluster_id) quorate_swarm_recovery_point_timestamp_seconds
        for: 26h
        labels:
          severity: critical
        annotations:
          summary: Swarm {{ $labels.cluster_id }} was never backed up
          description: Run quorate.swarm.backup_data or quorate.swarm.backup with swarm_metrics_directory.
      - alert: SwarmBackupIsNotCopied
        expr: quorate_swarm_backup_copied == 0
        labels:
          severity: warning
        annotations:
          summary: The last backup of swarm {{ $labels.cluster_id }} was not copied to {{ $labels.target }}
          description: The archive is on the manager. Correct what the run reported, and run quorate.swarm.copy_archive.
      - alert: SwarmBackupStopsManagerLong
        expr: quorate_swarm_manager_downtime_seconds > 60
        labels:
          severity: warning
        annotations:
          summary: A backup of swarm {{ $labels.cluster_id }} stopped a manager for {{ $value | humanizeDuration }}
          description: Tasks with a long stop grace period delay the engine shutdown. Drain the managers.
      - alert: SwarmDrillIsOld
        expr: time() - quorate_swarm_last_drill_timestamp_seconds > 35 * 86400
        labels:
          severity: warning
        annotations:
          summary: The last restore drill of swarm {{ $labels.cluster_id }} was {{ $value | humanizeDuration }} ago
          description: Run quorate.swarm.verify_backup with verify_backup_level=boot.
      - alert: SwarmHealthIsStale
        expr: time() - quorate_swarm_health_timestamp_seconds > 3 * 3600
        labels:
          severity: warning
        annotations:
          summary: The health of swarm {{ $labels.cluster_id }} was last checked {{ $value | humanizeDuration }} ago
          description: Find out why quorate.swarm.health has not run, or reached none of the managers.
      - alert: SwarmDataBackupFailed
        expr: quorate_swarm_data_backup_complete == 0
        labels:
          severity: warning
        annotations:
          summary: The last data backup of swarm {{ $labels.cluster_id }} stored no complete recovery point
          description: Correct what the run reported, and run quorate.swarm.backup_data.
      - alert: SwarmDataCopyFailed
        expr: quorate_swarm_data_backup_copied == 0
        labels:
          severity: warning
        annotations:
          summary: Recovery points of swarm {{ $labels.cluster_id }} were not copied to {{ $labels.target }}
          description: Correct what the run reported. The next run of quorate.swarm.backup_data catches up.
      - alert: SwarmRecoveryPointIsOld
        expr: time() - quorate_swarm_recovery_point_timestamp_seconds > 26 * 3600
        labels:
          severity: critical
        annotations:
          summary: >-
            The last complete recovery point of swarm {{ $labels.cluster_id }} is {{ $value | humanizeDuration }} old
          description: Run quorate.swarm.backup_data, and find out why the last runs failed.
      - alert: SwarmDataRepositoryIsUnreadable
        expr: quorate_swarm_data_repository_readable == 0
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: The data backups of swarm {{ $labels.cluster_id }} cannot be read
          description: Run quorate.swarm.health, which quotes the error.
      - alert: SwarmVolumeHasNoBackup
        expr: >-
          quorate_swarm_volume_selected == 1
          unless on (cluster_id, node_id, source) quorate_swarm_volume_backup_timestamp_seconds
          unless on (cluster_id) quorate_swarm_data_repository_readable == 0
        for: 26h
        labels:
          severity: critical
        annotations:
          summary: There is no backup of {{ $labels.source }} on {{ $labels.hostname }}
          description: Run quorate.swarm.backup_data.
      - alert: SwarmVolumeFailedVerification
        expr: >-
          quorate_swarm_volume_verification_timestamp_seconds{result="failed"}
          and on (cluster_id, node_id, source) quorate_swarm_volume_selected == 1
        labels:
          severity: critical
        annotations:
          summary: The backup of {{ $labels.source }} on {{ $labels.hostname }} failed its verification
          description: >-
            Check the live data, back it up, and run quorate.swarm.verify_backup.
      - alert: SwarmVolumeVerificationIsOld
        expr: >-
          time() - quorate_swarm_volume_verification_timestamp_seconds > 35 * 86400
          and on (cluster_id, node_id, source) quorate_swarm_volume_selected == 1
        labels:
          severity: warning
        annotations:
          summary: >-
            The backup of {{ $labels.source }} on {{ $labels.hostname }} was last verified {{ $value | humanizeDuration
            }} ago
          description: Run quorate.swarm.verify_backup.
      - alert: SwarmServiceHasRecoveryGap
        expr: quorate_swarm_recovery_gaps > 0
        labels:
          severity: critical
        annotations:
          summary: Service {{ $labels.service }} would not return in full after the loss of all hosts
          description: Run quorate.swarm.health, which names the gap and the setting that closes it.
