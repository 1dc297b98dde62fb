---
minor_changes:
  - >-
    Changed behaviour - ``swarm_recovery_point=latest``, and a time, take the newest good copy of each task's data and
    the newest good archive, also from incomplete points. The plan gives the age of older copies.
  - The new variable ``swarm_data_points`` takes some data from another point, such as a newer, suspect copy.
  - restore_data - ``image/SERVICE`` restores a saved image without the data.
  - restore_data - a rerun takes the same copies. The statistic ``recovery_point`` is that of the newest restored copy.
  - >-
    verify_backup - changed behaviour. ``latest`` also verifies the suspect copies that a restore passes over. A full
    disk, a timeout or a lost connection gives the result ``untested`` instead of ``failed``.
bugfixes:
  - restore, replay - apply the disposable and shared volumes of the recovery point. The recovery sheet has them too.
  - restore - do not claim that creating an empty directory releases a service whose bind mount has no backup.
  - restore_data - do not report a service as running again when it has crashed after its start.
  - verify_backup - do not report "0 of N copies verified" when all were restored and none has a check command.
