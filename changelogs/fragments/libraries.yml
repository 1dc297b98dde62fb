---
breaking_changes:
  - Nodes need the library ``crc32c`` to back up, verify, restore, repair or recover a manager. Run ``prepare``
    before the next scheduled backup. Where the distribution has no such package, ``prepare`` builds its virtual
    environment, which needs a package index or ``prepare_wheels``.
  - The check of service names on overlay networks needs ``dnspython``, which ``prepare`` installs. Without it, that
    check is reported as skipped.
  - The Python of nodes and of the controller needs the standard modules ``ctypes`` and ``lzma``.
bugfixes:
  - swarm_backup_info - fail with ``missing_library`` if the host lacks a library, instead of reporting the archive
    as not good.
