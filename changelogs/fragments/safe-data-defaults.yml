---
breaking_changes:
  - >-
    ``swarm_data_select`` defaults to ``all``, and ``swarm_data_bind_mounts`` to true. Run ``backup_data --check`` to see
    what is added, and make room for it. To back up only labelled services, set ``swarm_data_select: []``.
  - >-
    ``swarm_require_readiness`` defaults to true: ``backup_data``, ``verify_backup`` and ``health`` fail if a service
    would not return, also for a database in an anonymous volume. Run ``backup_data``, and close or accept each gap as it says.
  - >-
    With a data repository, ``verify_backup`` tests the data, and reads a twelfth of the repository. Its host needs Docker
    and restic. To test archives alone, set ``verify_backup_data: false``; to read no part, ``verify_backup_read_parts: 0``.
  - >-
    ``health`` fails for a missing, old or incomplete backup, and checks the age of archives if ``swarm_copies`` or
    ``swarm_data_repository`` is set. If you back up less often than daily, raise ``health_data_hours``. The finding
    ``bind_mount_not_selected`` is gone.
minor_changes:
  - backup - the verdict counts the services whose volumes it has not stored.
  - backup_data - new data that cannot fit into the repository is refused before anything is paused.
  - swarm_accepted_findings - ``recovery_gap:SERVICE:NAME`` accepts one gap of one service.
