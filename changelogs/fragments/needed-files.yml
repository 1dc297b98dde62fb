---
minor_changes:
  - backup_data - with ``swarm_data_bind_mounts``, also store read-only bind mounts of up to 10 MB. They never make a
    point incomplete, and are restored only where they are missing, unless ``restore_data`` names the exact path.
  - backup_data - ``swarm_data_select`` accepts host paths that no service mounts.
  - backup_data - record standalone containers, and warn of their unselected bind mounts. The restore plan lists them.
  - backup_data - warn of misspelt and misplaced labels, and suggest the recipe for a volume with a PostgreSQL database.
