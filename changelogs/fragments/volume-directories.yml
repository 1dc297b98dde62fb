---
bugfixes:
  - >-
    backup_data, restore_data - work on a node whose directory ``volumes`` is a symbolic link. The temporary volumes
    that earlier backups left there no longer count as data, and the next backup removes them.
  - >-
    restore_data - restore a volume whose directory was deleted while the engine still lists it.
  - >-
    backup_data - with ``all``, warn of such a volume instead of failing, if nothing mounts it.
