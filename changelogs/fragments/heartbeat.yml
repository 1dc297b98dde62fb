---
minor_changes:
  - backup, backup_data, verify_backup - report failures to ``swarm_heartbeat_failure_url``, unchanged, if it is set.
breaking_changes:
  - >-
    backup - with ``swarm_data_repository``, a success does not renew the heartbeat in the inventory, which belongs to
    ``backup_data``. Schedule ``backup_data``. To monitor ``backup`` too, give it its own URL with ``-e @FILE``.
