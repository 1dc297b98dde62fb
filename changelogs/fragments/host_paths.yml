---
bugfixes:
  - >-
    restore, replay, restore_data - recreate the symbolic links on the way to a mount. Services behind a link stayed
    down, or got separate directories.
  - >-
    backup_data - give an optional copy to small mounted files in system directories such as ``/etc/ssl/certs`` and
    ``/usr/local/bin``.
minor_changes:
  - >-
    restore, replay - create the directory of a writable disposable bind mount, which is no longer a gap in the
    readiness.
  - >-
    restore, replay, restore_data - warn if data was on a separate file system that the host has not mounted.
