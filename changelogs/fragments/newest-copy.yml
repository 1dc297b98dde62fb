---
bugfixes:
  - restores - ``latest`` takes the newest copy whatever its size. A compacted log or a consumed inbox no longer brings
    back old data. ``restore_data`` and ``restore_files`` still take the last copy with content if all the named data is
    empty.
  - restores - the files of a database that has exited cleanly are preferred to its older dump. A crashed database no
    longer holds back the volumes that its dump does not cover.
  - restores - a former mount, the directory of a removed service, the dump of a replaced volume and a volume that is
    now disposable are no longer taken from older points, and older files are not written into a newer copy.
  - restores - a plan prints one option for all the copies that it passes over. A second ``-e swarm_data_points`` that
    would cancel the first is refused.
  - backup_data - retention keeps the copy from before a service began to fail, also without a dump.
  - backup_data - data that is no longer backed up keeps its last point instead of its whole history.
  - backup_data - retention is postponed if the previous point or the verification record cannot be read.
  - backup_data - a finished job whose last run was on a node that a restore has replaced no longer fails every backup.
  - backup_data - the image of a database with a dump is saved and kept while that database is stopped.
  - restores - an entry of ``swarm_data_points`` is no longer overridden by that of a volume of the same pause.
  - backup_data, health - notice the loss of the only volume of a service that has been scaled to 0 since before its
    first backup.
  - restore - start a service with several replicas and local data that is pinned to the ID of a replaced worker.
  - backup_data - a node no longer fails with ``invalid data returned`` when it reads an index file that another node is
    still uploading to the controller's directory.
minor_changes:
  - backup_data - if a volume loses half of its bytes or files, retention keeps the copy from before for
    ``backup_data_kept_copy_days``. The new copy is no longer suspect. The statistic has ``kept``.
  - list_backups - show each kept copy with its expiry.
  - restores - the verdict names the services that got older data, and says whether their spec or secrets have changed
    since.
