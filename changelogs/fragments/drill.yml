---
minor_changes:
  - verify_backup - print the warnings about each archive.
  - swarm_backup, swarm_backup_info - list cluster (CSI) volumes in the manifest and the inventory, and verify them in
    the drill.
bugfixes:
  - swarm_backup_info - the drill works with a long data root, with one below ``/tmp``, ``/run`` or ``/etc``, and with
    a swarm that has an external CA. The same applies to ``bring_back``, ``replay`` and the rehearsal of an engine
    upgrade.
  - swarm_backup_info - the engine of the drill no longer sees the host's devices and legacy plugins or writable
    kernel settings, and does not start if a mount of the host stays writable.
  - report - a finished job is no longer shown as a service below its replicas.
