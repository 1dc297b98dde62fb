---
minor_changes:
  - backup_data role - warn about an entry of ``backup_data_give_up`` that matches nothing.
