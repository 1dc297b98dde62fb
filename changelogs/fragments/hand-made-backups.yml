---
minor_changes:
  - Archives - open copied directories, zip files, repacked and renamed archives, and tar files with absolute paths,
    sparse members, setgid bits, macOS metadata or extra files.
  - swarm_archive_fetch - accept ``DIRECTORY/latest``, add the option ``relative_to``, and return ``source`` and
    ``renamed``.
bugfixes:
  - Archives - limit path depth, header size and unpacked size, so that a small file cannot exhaust the memory.
  - Archives - errors name the path of the archive instead of a temporary copy.
  - Archives - report an impossible timestamp in the raft log as damage instead of crashing.
  - fetch_archive role - available again, with a deprecation warning.
  - swarm_archive_fetch - accept relative paths and ``~`` again.
  - swarm_backup_info - return ``directory`` again, and accept the connection options of the action group.
  - verify_backup role - look up the unlock key of a backup without a manifest in the escrow.
