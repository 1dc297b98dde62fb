---
minor_changes:
  - verify_backup - with ``verify_backup_data``, restore the data of a recovery point into scratch volumes, run the check command of each
    service on it, and record the results in the repository.
