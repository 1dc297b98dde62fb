---
minor_changes:
  - >-
    backup, copy_archive - retention prunes only the archives that were stored under the same rules, and the report
    names the others. After a change of the rules, ``swarm_prune_all_series=true`` applies the new ones to all archives.
    A directory of copies gets a hidden file for each swarm, in which the rules are recorded.
  - swarm_backup, swarm_archive_copy - add the option ``prune_all_series`` and the return value ``other_series``.
  - >-
    schedule - a schedule of ``backup_data`` sets ``backup_data_time_limit`` from ``schedule_timeout``. Run the role
    again to update an installed schedule.
security_fixes:
  - >-
    swarm_copies, backup_collect_to - refuse an address such as ``s3:host/bucket`` or ``store1:/srv`` in place of a
    directory. The archive was written to a local directory of that name. Look for such directories in the working
    directory of earlier runs, because the archives contain the swarm's secrets.
bugfixes:
  - >-
    swarm_archive_copy - store the copy if the repository is named only by ``RESTIC_REPOSITORY`` in ``environment``.
    The copy was reported as made, but nothing was stored. If you use this form, run ``copy_archive``.
  - >-
    backup, copy_archive - store the archives of several swarms one after another. At the same time, one copy could fail
    on a new directory, and a new restic repository could be initialized twice.
  - backup - a nightly or manual backup no longer deletes the history of a schedule with other retention rules.
  - swarm_archive_copy - remove nothing from a restic repository while one of its snapshots cannot be read.
  - backup_data - a ``live`` copy no longer fails on files that vanish meanwhile with restic before 0.17.
  - Refuse an address in place of a path on the controller, and a relative path in place of a restic repository.
  - Give the right remedy if restic is too old for the repository, or is installed but cannot start.
