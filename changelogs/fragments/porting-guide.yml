---
breaking_changes:
  - >-
    The controller needs Python 3.15 and ansible-core 2.22. On an older one, a run stops before any change. Install both
    before you upgrade, and rebuild execution environments. If the path of ``ansible-playbook`` changes, run
    ``schedule`` again for each timer.
  - >-
    Nodes need Python 3.9. On Ubuntu 20.04 and Enterprise Linux 8, install a newer Python, set
    ``ansible_python_interpreter``, and run ``prepare``.
  - >-
    The 89 deprecated variables, such as ``backup_collect_to`` and ``restore_archive``, are refused before any change.
    The error lists each with its replacement, and so does ``docs/reference/removed_names.md``. A timer whose inventory
    has one fails, and reports that to its heartbeat. If another role owns such a name, add it to
    ``swarm_unrelated_variables``.
  - >-
    ``unlock_key_escrow_tasks`` is refused. Copy its keys into ``swarm_escrow_file`` or ``swarm_escrow_program`` with
    ``docs/examples/migrate_escrow_tasks.yml``. Rename ``unlock_key_escrow_file`` to ``swarm_escrow_file``.
    ``unlock_key_escrow_vault_id`` stays.
  - >-
    Four roles are gone, which Ansible reports only as not found. Replace ``fetch_archive`` by the modules
    ``swarm_archive_fetch`` and ``swarm_archive_copy``, ``membership`` by ``swarm_member``, ``metrics`` by
    ``swarm_metrics_directory`` or ``swarm_metrics``, and ``unlock_key_escrow`` by ``swarm_escrow``.
  - >-
    The entry points ``copies`` of ``copy_archive`` and ``delegated`` of ``rotate_unlock_key`` are gone. Use the roles
    without ``tasks_from``, and ``rotate_unlock_key_only`` to select a swarm.
removed_features:
  - >-
    The modules ``swarm_restic_archive``, ``swarm_restic_fetch`` and ``swarm_unlock_key_escrow``. Use
    ``swarm_archive_copy``, ``swarm_archive_fetch`` and ``swarm_escrow``.
  - The 37 deprecated filters. The error of each names its replacement.
  - swarm_rebalance - the option ``all``. Give ``*`` in ``services``.
  - >-
    swarm_restore - the options ``lend_address``, ``interface`` and ``prefix``, and the return value ``lent``. Use
    ``move_address``.
  - swarm_unlock_key - the option ``known_keys``. Use ``unlock_keys``.
  - backup_data - the notice that ``backup_data_give_up`` does not remove kept copies. ``remove_points`` removes them.
  - schedule - the trial no longer passes if the scheduled user has release 1.0.0 of the collection.
bugfixes:
  - backup, backup_data, verify_backup - report an invalid option to the heartbeat, like any other failure.
  - All modules - on Python 3.13 and later, accept the TLS certificates that Docker's guide to the daemon socket makes.
