---
minor_changes:
  - backup_data - mark a copy as suspect if it became empty, shrank drastically, stands in for the dump of a failing
    service or failed verification, and warn by name. ``list_backups`` names such copies, and ``remove_points`` the
    last good ones.
  - backup_data - changed behaviour. ``backup_data_give_up`` also accepts suspect copies, and retention may then
    remove the older ones.
  - backup_data - changed behaviour. Retention counts the good copies in incomplete points, so these points can stay
    longer.
  - backup_data - changed behaviour. If the dump of a task that keeps crashing fails, its files are stored as a
    suspect copy, and the run warns instead of failing. ``swarm_data_backup`` has the option ``groups[].fallback`` for
    that.
  - backup_data - warn of points that are dated in the future, and name the data for which retention keeps a point.
bugfixes:
  - backup_data - retention no longer replaces the last good copy by that of an emptied volume, or the last dump and
    its image by the files of a crashed database.
  - backup_data - a point that rests on a missing pack is no longer complete. Each backup now runs ``restic check`` on
    the repository. Damage fails the run, and is recorded and listed with the commands that repair it.
