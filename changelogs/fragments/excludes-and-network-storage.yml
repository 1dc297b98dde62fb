---
minor_changes:
  - backup_data - leave paths out with the label ``quorate.swarm.backup.exclude`` or with ``swarm_data_exclude``.
  - backup_data - back up a network volume or a path on a network file system once, from one node, if its exact name
    is selected. It was skipped before.
  - backup_data - mark the copies that are not the current data of any task in the report.
  - restore_data - restore network storage with ``restore_data_network=true``.
bugfixes:
  - restore_data - refuse to restore one node's local data over a path that is now on a network file system.
