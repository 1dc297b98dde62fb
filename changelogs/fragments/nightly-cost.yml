---
minor_changes:
  - backup_data - walk the trees of older recovery points only weekly and after a prune. Every backup still checks all
    packs and the new snapshots.
  - backup_data - limit the trees in a node's restic cache to 256 MiB for each repository.
  - backup_data - leave busy files out of a live pass only if that is quicker than reading the volume.
  - swarm_archive_fetch - add the option ``use_cache``.
bugfixes:
  - verify_backup - read without restic's cache, which hid damage that made a restore on new hosts fail.
  - backup_data - rebuild a corrupt index of ``points`` in a directory. For a backend, errors name the command.
  - backup_data - report a corrupt snapshot file in a directory, even if restic has cached it.
  - backup_data - do not estimate 0 seconds for an upload that restic has read but not yet sent.
