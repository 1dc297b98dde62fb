---
major_changes:
  - >-
    The playbook ``backup_data`` stores volumes, bind mounts, dumps and images with a raft archive as one recovery
    point, in a restic repository or a directory on the controller. With ``swarm_recovery_point``, ``restore`` and
    ``replay`` bring the data back before any task starts. ``restore_data`` restores a volume, service or stack of a
    running swarm. The documentation has recipes for PostgreSQL, MariaDB and SQLite.
minor_changes:
  - >-
    restore - ``restore_nodes`` maps lost nodes to hosts of other names, which get their labels and placement
    constraints.
  - swarm_info - ``gather=data`` lists what data backups are planned from.
