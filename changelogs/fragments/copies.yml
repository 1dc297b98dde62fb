---
minor_changes:
  - backup role - ``backup_leader``, ``backup_settle_timeout`` and the result key ``collected`` are back.
  - swarm_backup - ``leader=step_down``, ``peer_docker_host`` and ``settle_timeout`` are back.
  - copy_archive role - ``copy_archive_result`` and the entry point ``copies`` are back.
  - swarm_copies - entries accept ``become``, a restic ``timeout``, and relative paths on the controller.
  - swarm_restic_archive, swarm_restic_fetch - both modules are back, and name their replacements in a warning.
  - schedule role - all options of the first release are back. A timer that fires at most once an hour again has a
    random delay of up to 15 minutes; set ``schedule_random_delay=0`` to turn it off.
  - schedule role - add ``schedule_lock_inventory``. A schedule that locks the inventory file keeps doing so.
bugfixes:
  - restic - list and fetch archives from read-only and locked repositories.
  - restic - a command that times out can remove its lock, and the time limit also applies to reading an archive.
  - swarm_backup - start standalone containers again even if the manager does not become ready after a cold backup.
  - swarm_backup - check local volumes again after releasing the holds of an interrupted run.
  - copy_archive role - report a directory without archives instead of crashing.
