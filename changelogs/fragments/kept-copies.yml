---
bugfixes:
  - >-
    backup_data - warn of a volume's second loss in a row, such as a wipe after a clean-up, and keep the copy from
    before it. Retention could remove that copy. Only from the third loss does a volume count as a busy queue.
  - >-
    backup_data - do not announce that a service began to fail if it runs again after a restore or a restart of its
    engine. The copy from before is still kept, as a precaution.
minor_changes:
  - >-
    restore, restore_data, restore_files, replay - a plan offers the copies that are kept as a precaution only with
    ``-v``, unless their volume fails verification or had a loss after a crash.
