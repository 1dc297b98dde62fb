---
bugfixes:
  - >-
    backup_data - name a full repository disk and fail at once, also if it fills up during an upload. A directory gets a
    file ``reserve``, so that recovery points can be removed when no byte is free.
  - >-
    Data backups - empty or cut files that a full disk or a power failure has left in a directory repository no longer
    block restores and backups.
  - Data backups - port forwards in the user's ssh configuration no longer break transfers to a directory repository.
  - prepare, data backups - refuse a restic older than 0.14, and name its version.
  - Data backups - restore files without SELinux labels on an SELinux host with restic 0.17 or newer.
  - >-
    Data backups - with restic before 0.16, fail the copy of a volume with a symbolic link whose target is not UTF-8,
    instead of corrupting the link. A restore warns of links that were corrupted in this way.
