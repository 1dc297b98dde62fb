---
minor_changes:
  - health - report a service that has left its data by a changed or dropped mount (``service_left_data``), and a
    directory that was deleted under a running task (``mount_deleted``), each with the command that gets the data back.
  - restore_data - ``service/NAME`` finds the volumes of a service that was renamed after the backup.
breaking_changes:
  - backup_data - a recovery point is incomplete while a service has left its data, or a task has a deleted directory.
    If you no longer need an old volume, remove it, or add it to ``swarm_disposable_volumes``.
  - restore_data - refuse to restore a service into a volume that it no longer mounts, and fail after the restore
    if the named service does not exist. To restore only the data, name the volume or the path.
bugfixes:
  - health - report a task whose process has ended unnoticed by the engine as the error ``task_process_gone``.
  - restore_data - do not advise to recreate a removed service if a newer one writes to its data.
  - backup_data, health - do not fail if a service is removed while the facts are gathered.
