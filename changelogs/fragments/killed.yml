---
bugfixes:
  - backup_data and restore_data roles - with a password login, a transfer to or from the controller's directory outlived a killed run,
    and its data lock refused the next run. The transfer now ends with the run.
