---
minor_changes:
  - backup_data, verify_backup, health, report - say which services would return after the loss of all hosts, and with
    data of what age. The statistics, the metrics, an alerting rule and the recovery sheet have the same answer.
  - Add ``swarm_require_readiness``, with which a gap in that answer fails the run and its heartbeat.
  - backup_data - the summary callback shows skipped data and unchanged reminders only with ``-v``.
bugfixes:
  - health - count the verifications of secondary repositories, and count copies without a check command apart.
