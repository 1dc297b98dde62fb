---
minor_changes:
  - restore, replay - name the data that was kept instead of restored at the end of the run, with the ``restore_data``
    command that takes its backup. This includes read-only files that differ from their backup.
  - restore, replay - say if other content has missed backups, as an old disk snapshot has.
bugfixes:
  - restore, replay - a volume that was copied to a new host with its lineage record no longer counts as a survivor,
    since the copy may be incomplete. Unless it has all files of the backup, the run asks you to choose,
    and ``swarm_data_take_backup=all`` sets it aside.
  - restore, replay - fail if ``swarm_data_take_backup`` names exactly a volume or path that is kept because
    it has survived.
  - backup_data, health - the forecast no longer says that no recovery point has the data of a global service that
    runs on other content.
