---
minor_changes:
  - >-
    backup_data - the readiness lists engine labels, generic resources, plugins, node-local networks and volumes that
    were defined by hand as dependencies.
  - >-
    restore - the plan names the node-local networks, volume definitions and network mounts that a new host lacks.
  - >-
    backup_data - warn of a running service whose copies have no file. ``empty_backup:SERVICE`` in
    ``swarm_accepted_findings`` accepts that, and it fails no run.
bugfixes:
  - >-
    backup_data - report a gap if an image is only in a registry of the swarm that has no volume for it, or if a
    database is in an anonymous volume above its selected mount. Both were forecast to return.
  - >-
    backup_data - report no gap for a read-only mount of a directory of mount points, such as ``/mnt``, or of one whose
    files are all in other copies.
  - >-
    backup_data - do not list ``/etc/passwd``, ``/etc/group`` and ``/etc/hostname`` as dependencies.
  - >-
    backup_data - report a gap for a registry whose images are in no named volume, unless it is a pull-through cache.
