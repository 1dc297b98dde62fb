---
# Alerts for Prometheus on what quorate.swarm writes for the textfile collector of node_exporter.
groups:
  - name: quorate_swarm
    rules:
      - alert: SwarmHasNoLeader
        expr: quorate_swarm_has_leader == 0
        labels:
          severity: critical
        annotations:
          summary: Swarm {{ $labels.cluster_id }} has no leader
          description: No manager that was asked has one. Start the missing ones, or run quorate.swarm.recover_quorum.
      - alert: SwarmManagerUnreachable
        expr: quorate_swarm_managers_reachable < quorate_swarm_managers
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Swarm {{ $labels.cluster_id }} reaches {{ $value }} managers, and has more
          description: Run quorate.swarm.health, which names the manager and the remedy.
      - alert: SwarmStandsNoLoss
        expr: quorate_swarm_managers_may_fail == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The loss of one more manager loses the quorum of swarm {{ $labels.cluster_id }}
          description: Bring unreachable managers back, or add managers.
      - alert: SwarmHasErrors
        expr: quorate_swarm_findings{severity="error"} > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} errors in swarm {{ $labels.cluster_id }}"
          description: Run quorate.swarm.health, which names each of them with its remedy.
      - alert: SwarmServicesBelowReplicas
        expr: quorate_swarm_services_below_replicas > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services of swarm {{ $labels.cluster_id }} run fewer tasks than they should"
          description: See docker service ps --no-trunc of each service that docker service ls shows as incomplete.
      - alert: SwarmCertificateExpires
        expr: quorate_swarm_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: The certificate of {{ $labels.hostname }} ends in {{ $value | humanizeDuration }}
          description: The node should have renewed it. Check that its engine runs and reaches the managers.
      - alert: SwarmRootCAExpires
        expr: quorate_swarm_root_ca_expiry_timestamp_seconds - time() < 60 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The root CA of swarm {{ $labels.cluster_id }} ends in {{ $value | humanizeDuration }}
          description: Replace it while all nodes are up, by docker swarm ca --rotate.
      - alert: SwarmStateDiskIsFull
        expr: quorate_swarm_state_directory_free_bytes < 1073741824
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize1024 }}B are free for the state directory of {{ $labels.hostname }}"
          description: A manager whose disk is full stops, and may lose its raft log.
      - alert: SwarmBackupIsOld
        expr: time() - quorate_swarm_last_backup_timestamp_seconds > 26 * 3600
        labels:
          severity: critical
        annotations:
          summary: The last good backup of swarm {{ $labels.cluster_id }} is {{ $value | humanizeDuration }} old
          description: Run quorate.swarm.backup, and see why the last runs failed.
      - alert: SwarmHasNoBackup
        expr: quorate_swarm_has_leader unless on (cluster_id) quorate_swarm_last_backup_timestamp_seconds
        for: 26h
        labels:
          severity: critical
        annotations:
          summary: Swarm {{ $labels.cluster_id }} was never backed up
          description: Run quorate.swarm.backup with swarm_metrics_directory.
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
          description: Tasks with a long stop grace period delay it. Drain the managers.
      - alert: SwarmDrillIsOld
        expr: time() - quorate_swarm_last_drill_timestamp_seconds > 35 * 86400
        labels:
          severity: warning
        annotations:
          summary: The last restore drill of swarm {{ $labels.cluster_id }} is {{ $value | humanizeDuration }} ago
          description: Run quorate.swarm.verify_backup with verify_backup_level=boot.
      - alert: SwarmHealthIsStale
        expr: time() - quorate_swarm_health_timestamp_seconds > 3 * 3600
        labels:
          severity: warning
        annotations:
          summary: The health of swarm {{ $labels.cluster_id }} was judged {{ $value | humanizeDuration }} ago
          description: See why quorate.swarm.health has not run, or reached none of its managers.
