---
minor_changes:
  - backup, backup_data, verify_backup - report success and failure to ``swarm_heartbeat_url``, as Healthchecks and
    Uptime Kuma expect.
