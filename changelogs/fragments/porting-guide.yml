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
  - >-
    ``swarm_data_select`` defaults to ``all``, and ``swarm_data_bind_mounts`` to true. Run ``backup_data --check`` to
    see what is added, and make room for it. To back up only labelled services, set ``swarm_data_select: []``.
  - >-
    ``swarm_require_readiness`` defaults to true: ``backup_data``, ``verify_backup`` and ``health`` fail if a service
    would not return, also for data in an anonymous volume. Run ``backup_data``, and close or accept each gap as
    it says.
  - >-
    With a data repository, ``verify_backup`` tests the data, and reads a twelfth of the repository. Its host needs
    Docker and restic. To test archives alone, set ``verify_backup_data: false``; to read no part,
    ``verify_backup_read_parts: 0``.
  - >-
    ``health`` fails for a missing, old or incomplete backup, and checks the age of archives if ``swarm_copies`` or
    ``swarm_data_repository`` is set. If you back up less often than daily, raise ``health_data_hours``. The finding
    ``bind_mount_not_selected`` is gone.
  - >-
    schedule - with ``swarm_data_repository``, the default playbook is ``backup_data``, unless another schedule stores
    the data. Run ``schedule`` again for the nightly timer, which it replaces. If ``swarm_copies`` has a destination
    away from the controller, it asks for a second timer that runs ``backup``. With ``schedule_trial=false``, the run
    may ask for ``schedule_playbook``.
  - >-
    schedule - if you run it in a directory with ``ansible.cfg`` above the inventory, your job starts there. To keep the
    inventory's directory, set ``schedule_directory``.
  - >-
    schedule - a job for root is refused if its backups would go to root's ``~`` instead of yours. Set
    ``schedule_user``, or use an absolute path.
  - >-
    backup - with ``swarm_data_repository``, a success does not renew the heartbeat in the inventory, which belongs to
    ``backup_data``. Schedule ``backup_data``. To monitor ``backup`` too, give it its own URL with ``-e @FILE``.
  - >-
    The default retention is the last 14, 14 daily, 8 weekly and 12 monthly backups, so a busy day no longer erases the
    history. It applies to ``backup_keep``, and to each repository or destination that is a plain path, and takes over
    what the former default stored. Make room for up to 44 backups instead of 14, or set ``backup_keep: 14`` and
    ``keep_last: 14``. Explicit rules, and dictionaries without rules, are unchanged.
  - >-
    ``health`` fails, and ``maintain`` does not begin, if a service has exited with status 0 and could be a server or a
    job (``service_purpose_unclear``). Add ``quorate.swarm.job: "true"`` to such jobs in your stack files. Job modes and
    the jobs of swarm-cronjob, Ofelia, Cirona, Docker Flow Cron and doco-cd need no label.
  - >-
    ``drain_managers``, ``maintain``, ``remove_node``, ``move_data``, ``bootstrap``, a cold ``backup`` and
    ``health_remedy`` refuse to replace a task that has written to an anonymous volume, and ``rebalance`` skips it.
    Mount a named volume there, or add the printed ``SERVICE:PATH`` to ``swarm_disposable_volumes``.
  - >-
    ``rebalance`` inspects the workers too. Add them to the inventory, and to your own play. Without them, or without
    the option ``anonymous_volumes`` of ``swarm_rebalance``, a service moves only if the manager's copy of its image
    rules out an anonymous volume.
  - >-
    ``drain_managers`` and ``remove_node`` refuse to take a node away from a service that is scaled to 0, has its data
    there, and could start elsewhere. Add the printed option, which moves the data first.
  - >-
    restore, replay - ``swarm_data_points`` also replaces the data of a surviving node, which is set aside. Check the
    volumes that you have restored this way with an earlier release, because they kept their content.
  - >-
    restore, replay - ``swarm_data_take_backup`` with ``all``, a stack or a service no longer replaces data that may be
    newer than the backup, as in a copied data root. To replace it, give its exact volume or path.
  - >-
    list_backups - a place that cannot be read fails the run, after the rest is listed. To accept an incomplete list,
    set ``list_backups_require_all=false``.
  - >-
    ``DOCKER_API_VERSION`` is no longer read. To pin the version of reads, set the modules' option ``api_version``.
    Changes always use the engine's own version.
removed_features:
  - >-
    The modules ``swarm_restic_archive``, ``swarm_restic_fetch`` and ``swarm_unlock_key_escrow``. Use
    ``swarm_archive_copy``, ``swarm_archive_fetch`` and ``swarm_escrow``.
  - >-
    The 37 deprecated filters. The error of each names its replacement.
  - >-
    swarm_rebalance - the option ``all``. Give ``*`` in ``services``.
  - >-
    swarm_restore - the options ``lend_address``, ``interface`` and ``prefix``, and the return value ``lent``. Use
    ``move_address``.
  - >-
    swarm_unlock_key - the option ``known_keys``. Use ``unlock_keys``.
  - >-
    backup_data - the notice that ``backup_data_give_up`` does not remove kept copies. ``remove_points`` removes them.
  - >-
    schedule - the trial no longer passes if the scheduled user has release 1.0.0 of the collection.
bugfixes:
  - >-
    backup, backup_data, verify_backup - report an invalid option to the heartbeat, like any other failure.
  - >-
    All modules - on Python 3.13 and later, accept the TLS certificates that Docker's guide to the daemon socket makes.
  - >-
    schedule - the remedy of a failed trial offers ``schedule_directory``, and no longer replaces
    ``schedule_arguments``.
  - >-
    schedule - the trial of ``backup_data`` accepts a repository that only the managers have.
  - >-
    restore - print the command that starts a service which had exited and could be a server.
  - >-
    drain_managers - move no task to a manager that is drained next.
  - >-
    rebalance - restart no service for a move that standalone containers or a taken host port prevent, and stop after a
    move that has missed.
  - >-
    restore - name any archive that is newer than the recovery point, with the command that brings its later objects
    back.
  - >-
    restore - a rerun starts the services that an interrupted run has stopped.
  - >-
    restore, replay, restore_data - flush loaded images to the disk, and load an image again after a power cut.
  - >-
    restore - the later of two overlapping runs no longer advises ``restore_replace_state``.
  - >-
    printed commands that restore data keep the ``swarm_data_use_copy`` of the run.
  - >-
    restore, recover_quorum, repair - a lost manager that the inventory knows by its DNS name no longer counts twice.
  - >-
    printed commands can be pasted if a path or a name has a blank.
  - >-
    Updating a service with an old API version no longer removes the settings which that version lacks.
  - >-
    health - the time to match volumes with their backups no longer grows with the square of their number.
  - >-
    All modules - a malformed or oversized label, record, manifest or reply of restic gives an error with its cause
    instead of a traceback. ``docs/reference/archive_format.md`` states the limits.
  - >-
    All roles - with a stdout callback such as ``ansible.posix.json``, print plans, progress and verdicts to stderr.
  - >-
    All roles - read key files and the escrow also with a byte order mark, in UTF-16, or with added blanks. A damaged
    escrow is called damaged.
  - >-
    All roles - name an unreachable restic destination within two minutes.
  - >-
    report - refuse to run without ``report_directory``.
  - >-
    All modules - work although ``~/.docker/config.json`` has a malformed login.
  - >-
    health - the remedy for blocked gossip names the data path port too.
  - >-
    swarm_info - ``await_services`` knows all errors of a missing image, and no longer waits for its timeout.
  - >-
    All modules - refuse a raft record of more than 16 MiB.
minor_changes:
  - >-
    backup - the verdict counts the services whose volumes it has not stored.
  - >-
    backup_data - new data that cannot fit into the repository is refused before anything is paused.
  - >-
    swarm_accepted_findings - ``recovery_gap:SERVICE:NAME`` accepts one gap of one service.
  - >-
    backup, backup_data, verify_backup - report failures to ``swarm_heartbeat_failure_url``, unchanged, if it is set.
