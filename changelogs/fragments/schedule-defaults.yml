---
breaking_changes:
  - >-
    schedule - with ``swarm_data_repository``, the default playbook is ``backup_data``, unless another schedule stores
    the data. Run ``schedule`` again for the nightly timer, which it replaces. If ``swarm_copies`` has a destination
    away from the controller, it asks for a second timer that runs ``backup``. With
    ``schedule_trial=false``, the run may ask for ``schedule_playbook``.
  - >-
    schedule - if you run it in a directory with ``ansible.cfg`` above the inventory, your job starts there. To keep
    the inventory's directory, set ``schedule_directory``.
  - >-
    schedule - a job for root is refused if its backups would go to root's ``~`` instead of yours. Set
    ``schedule_user``, or use an absolute path.
bugfixes:
  - schedule - the remedy of a failed trial offers ``schedule_directory``, and no longer replaces ``schedule_arguments``.
  - schedule - the trial of ``backup_data`` accepts a repository that only the managers have.
