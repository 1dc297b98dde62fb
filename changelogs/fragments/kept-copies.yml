---
minor_changes:
  - health - list the kept copies as the information ``data_copy_kept``.
  - >-
    backup_data - also keep the copy from before a failed task, the last dump before a copy of the files, and the copy
    from before a second writer begins to fail. Warn of each loss that follows 14 days without one.
bugfixes:
  - >-
    backup_data - keep a kept copy to the end of its printed day in every repository. A later loss, a new main
    repository, a lower ``backup_data_kept_copy_days`` or the removal of the newest point could delete it earlier.
  - >-
    backup_data - ``backup_data_give_up`` no longer releases kept copies; use ``remove_points``.
    The remedy for a lost volume deleted those of the service's other volumes.
  - backup_data - a failed job no longer makes the files of a running, dumped service suspect.
  - backup_data - do not crash when a volume shrinks after its last point was removed.
  - backup_data - remove a point that ``swarm_prune_all_series`` has spared for a kept copy when that copy expires.
  - >-
    restore, replay, restore_data - print an option beside each kept copy. The one command took the newest, which could
    be from after the loss.
