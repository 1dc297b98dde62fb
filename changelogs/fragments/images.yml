---
minor_changes:
  - >-
    restore - the plan names a replacement host of another architecture.
  - >-
    restore_data - warn if the image, container spec or secrets of a service have changed since its data was copied.
bugfixes:
  - >-
    backup_data - save a multi-platform image of the containerd store once for each architecture, not only from the
    first node.
  - >-
    restore, replay, restore_data, restore_files, verify_backup - do not load an image that was saved for another
    architecture. A host loads the one for its own architecture, or pulls the same digest. A restore of an older
    recovery point tries the pull first.
  - >-
    restore - restore the data of a registry inside the swarm before the services that pull from it start.
  - >-
    database recipes - raise the soft limit of open files. On Engine 29, the MariaDB recipe failed from about 1,000
    tables.
