---
bugfixes:
  - >-
    restore, replay - any file at a destination, such as a ``.gitkeep`` or a freshly initialized database, counted as
    surviving data, so the backup was not restored and the run succeeded. Content now stays only if it provably
    continues the backup. Otherwise the run fails until you choose with ``swarm_data_take_backup`` or
    ``swarm_data_keep_content``.
  - >-
    restore, replay - the copy of a read-only bind mount adds the files that an existing directory lacks.
  - >-
    restore_data - restoring the home directory of Ansible's user leaves its authorized keys and ``.ansible`` in place.
