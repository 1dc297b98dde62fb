---
minor_changes:
  - >-
    restore, restore_data, move_data, backup_data - record for which replicas a volume was chosen, so that ``health``
    notices a replica on the volume of another without a task history.
  - backup_data - name the label ``quorate.swarm.job`` when an undeclared job has left or lost its volume.
bugfixes:
  - >-
    backup_data - store no point if the previous one cannot be read, unless that one is proven to be damaged. The backup
    forgot lost volumes, and ``latest`` then restored their substitutes.
  - >-
    backup_data - do not fail when the volume of a declared job is removed. The failure also made the copy of an
    application with the same volume name suspect.
  - >-
    restore, restore_data - do not start an exited service that only resembles a server. A finished init job could
    overwrite the restored data.
  - verify_backup - record a failed restore or check command in every repository that has the copy.
