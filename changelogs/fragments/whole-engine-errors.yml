---
bugfixes:
  - The failures of a recovery point print their commands with the current run's inventory, not that of the backup.
  - Long errors of tasks, of the engine's journal and of a test restore's engine are quoted whole. They were cut
    after 500 to 1000 characters, which could drop the cause. Credentials are now also masked in the journal lines
    and the output of ``dockerd --validate`` that an error quotes.
