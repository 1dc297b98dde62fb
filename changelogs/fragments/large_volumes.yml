---
minor_changes:
  - backup_data - read only the changed files of large volumes, and pause only for those that change meanwhile. An idle
    volume is not paused. See ``backup_data_full_copy`` and ``backup_data_reread_days``.
  - backup_data - refuse a pause that cannot work before it begins, also in check mode, and name tasks that failed
    during a pause.
  - backup_data - upload small volumes side by side. Only check mode still lists the data before the report.
  - backup_data - changed behaviour - the space of removed points is usually freed after a week, not by each backup.
  - swarm_data_repository - changed behaviour - without ``timeout``, a transfer ends only after ``stall_timeout``
    seconds without progress. Transfers show their progress.
  - restore - changed behaviour - the swarm no longer waits for large data. See ``restore_first``.
  - restore_data - add ``restore_data_in_place`` and ``restore_data_undo``, for volumes that do not fit twice.
  - verify_backup - changed behaviour - a copy that does not fit on the host is read, and no longer fails the run.
bugfixes:
  - backup_data - store small data and dumps first, keep the progress of an unfinished upload, and store the point of a
    run that takes more than a day.
  - restore, restore_data - continue an interrupted download with restic 0.17 or newer.
  - move_data - a cancellation no longer fails if Swarm notices only meanwhile that the source is down.
