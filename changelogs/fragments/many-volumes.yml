---
minor_changes:
  - swarm_data_restore - download up to four small volumes or bind mounts at a time.
  - backup_data - reuse the snapshot of every unchanged image, including those below 64 MiB.
  - The AWX example sets ``RESTIC_CACHE_DIR``, and describes how to keep that cache between jobs.
bugfixes:
  - backup_data - an upload no longer fails because the locks of other uploads vanish while restic reads them.
  - backup_data - check the free space before exporting an optional image whose previous snapshot cannot be reused.
