---
minor_changes:
  - verify_backup - with ``verify_backup_data``, restore the data of a recovery point into scratch volumes, run the
    check command of each service on it, and record the results in the repository.
  - health, report - with ``swarm_data_repository``, show the last backup and the last verification of each volume, and
    report missing, old, incomplete and failed ones. The metrics, alert rules and dashboard cover them too.
