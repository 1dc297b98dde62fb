---
bugfixes:
  - >-
    backup_data, restore_data, restore - a network share whose server is down no longer blocks the backup and the
    restore of the node's local data, unless the share is selected.
