---
minor_changes:
  - backup_data - copy recovery points to ``swarm_data_copies``. Other playbooks read a copy with
    ``swarm_data_use_copy``.
  - backup_data - a repository accepts ``node_repository``, ``node_environment``, ``limit_upload`` and
    ``limit_download``.
  - backup, backup_data - store a recovery sheet beside each copy, and name the secrets that a restore needs.
  - verify_backup - read a rotating part of the whole repository with ``verify_backup_read_parts``.
  - Add the retention rule ``keep_yearly`` and the metric ``quorate_swarm_data_backup_copied``.
bugfixes:
  - verify_backup - report an archive whose unlock key is missing as not verified, and name ``swarm_unlock_keys``.
  - Mask all of a password that contains ``@`` in the address of a repository.
  - restore_data - refuse to replace storage in ``swarm_shared_volumes`` from several nodes at once.
