---
minor_changes:
  - backup, backup_data, verify_backup - report failures to ``swarm_heartbeat_failure_url``, unchanged, if it is set.
