---
minor_changes:
  - >-
    swarm_data_restore - with ``keep_going``, one failed snapshot, restore command or image does not stop the others.
    ``required_paths`` reports the bind sources that will be missing.
  - swarm_data_restore - check mode finds a restore command whose image is neither present, saved nor pullable.
bugfixes:
  - >-
    swarm_data_restore, swarm_storage_info - a tree with only directories and links no longer counts as surviving data,
    so provisioned directories are not kept instead of the backup.
  - >-
    swarm_data_restore - a copy inside another copy replaces that part of the outer one, and is restored even if the
    outer one is kept. Before, it was left out without a message.
  - >-
    swarm_data_restore, swarm_data_adopt - handle a volume whose ``_data`` is a link to another disk.
  - >-
    swarm_data_restore - a file system that is mounted inside a destination stays mounted and gets its part of the copy.
    Before, it was moved with the previous data.
  - swarm_data_restore - create a missing volume that is bound to a directory with surviving data.
  - swarm_data_restore - a download whose removal was interrupted no longer counts as complete.
  - >-
    swarm_data_backup, swarm_data_restore - a container that reaches a directory through a volume with ``o=bind`` counts
    as its user, so it is paused for the copy and blocks the replacement.
