---
breaking_changes:
  - restore, replay - ``swarm_data_points`` also replaces the data of a surviving node, which is set aside. Check the
    volumes that you have restored this way with an earlier release, because they kept their content.
  - restore, replay - ``swarm_data_take_backup`` with ``all``, a stack or a service no longer replaces data that may be
    newer than the backup, as in a copied data root. To replace it, give its exact volume or path.
