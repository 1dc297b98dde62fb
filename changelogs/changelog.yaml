---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: The first release, with backup, restore, quorum recovery, unlock
        keys and health checks.
    release_date: '2026-11-29'
  1.0.0:
    changes:
      bugfixes:
        - A run fails if Ansible cut off the value of an ``-e`` argument at a space,
          instead of using only its first word.
        - AWX example - fail the workflow when a job fails, wait for the project,
          add an inventory source, and honour the TLS setting and API path of the
          controller.
        - Archives - errors name the path of the archive instead of a temporary copy.
        - Archives - limit path depth, header size and unpacked size, so that a small
          file cannot exhaust the memory.
        - Archives - report an impossible timestamp in the raft log as damage instead
          of crashing.
        - Find a data root that is set in the options file of an OpenRC or SysV init
          script.
        - Impossible time zone offsets such as ``+25:00`` are refused.
        - Renamed role variables, such as ``backup_collect_to``, work again and give
          a warning that names the replacement.
        - The examples for HashiCorp Vault and AWX read or migrate escrows that have
          one secret for each swarm.
        - The filters of the first release, such as ``majority`` and ``health_verdict``,
          work again.
        - The role ``unlock_key_escrow``, a task file as the escrow, the module ``swarm_unlock_key_escrow``
          and the entry point ``delegated`` of ``rotate_unlock_key`` work again, with
          a deprecation warning.
        - Warn when the escrow file does not exist.
        - all modules - no longer start a stopped engine through ``docker.socket``
          when its state directory is damaged. The engine deleted a state directory
          without a node certificate, and truncated a damaged raft log.
        - backup, maintain - restart standalone containers and tasks with ``restart-condition
          none``, and report the whole outage of each service.
        - backup, maintain, drain_managers, rebalance, swarm_node - never start a
          task away from its local data.
        - bring_back - recreate the unused secrets, configs and networks of a removed
          stack.
        - bring_back - refuse an archive of another swarm unless ``bring_back_allow_other_swarm``
          is set.
        - bring_back - set a service back to its archived registry login, and fail
          when the update is paused or rolled back.
        - bring_back, replay - carry ``node.id`` constraints over to the new ID of
          the node.
        - bring_back, replay - create fixed subnets first, keep chosen VXLAN IDs,
          and fail when a network is not allocated.
        - bring_back, replay - name existing secrets, configs and networks that differ
          from the former ones.
        - bring_back, replay - start tasks on the nodes that have their local volumes,
          or refuse before any change.
        - bring_nodes_back - a worker that has lost its swarm state replaces its old
          node and keeps its labels.
        - bring_nodes_back, restore, recover_quorum - do not wait for dead managers
          or for nodes that trust another root CA, and fail when a worker could not
          join.
        - copy_archive role - report a directory without archives instead of crashing.
        - every join - remove the nameless node entry that an interrupted join has
          left, which blocked backups.
        - fetch_archive role - available again, with a deprecation warning.
        - 'health - no longer advise commands that refuse: ``recover_quorum`` or a
          start for a damaged manager, and ``rejoin_manager`` for a worker with an
          expired certificate.'
        - health, move_manager, recover_quorum, rejoin_manager, restore, swarm_quorum
          - accept an advertised address behind NAT.
        - health, swarm_info - recognize a manager whose node certificate is missing
          by its raft log.
        - history - report changes of every field, including UDP ports, privileges,
          join tokens and fields of newer engines.
        - history, rebalance, replay - report a selection that matches nothing.
        - history, report - print times with their zone, so that ``restore_at`` accepts
          them.
        - maintain - identify a failed task that has no name by its module.
        - maintain - run the notified handlers when a later task fails, and name that
          task.
        - maintain - support dnf5, obey dnf version locks, and no longer need ``cpio``.
        - maintain - take the nodes in the order that the plan shows.
        - maintain - wait for apt's list and download locks.
        - modules - do not take the networks of one host for those of the swarm during
          a leader election.
        - modules - report a Docker SDK that does not work with the installed ``requests``
          or ``urllib3`` as a library problem, not as a stopped engine.
        - move_manager - accept several hosts in ``-e move_manager_hosts``.
        - playbooks - fail and list the inventory's groups if no host matches, instead
          of exiting with status 0.
        - recover_quorum - do not start or unlock a manager with a damaged raft log,
          because its engine may drop entries.
        - recover_quorum, restore - refuse a state directory that is a bind mount
          of the same file system before the engine is stopped.
        - recover_quorum, restore - replace a task that the manager's second restart
          left running without its secrets.
        - rejoin_manager, move_manager, bring_nodes_back - keep tasks with local data
          on their host, and change constraints on the node ID to the new ID.
        - rejoin_manager, move_manager, bring_nodes_back - refuse a host whose daemon
          configuration would keep it from joining again, before it is demoted or
          leaves.
        - remove_node, bootstrap - refuse to move a task away from its local data.
        - renew_trust - say so when nothing was renewed, and list outdated copies
          in ``swarm_copies``.
        - replay - create a job only when ``replay_only`` names it as a service, and
          refuse names that are not in the archive.
        - replay - list the jobs, cluster volumes, ingress network and settings that
          are left out.
        - replay - no longer skip services with "job" in a label, variable or path.
        - replay - start services on the networks ``host`` and ``bridge`` in a second
          run.
        - report - a finished job is no longer shown as a service below its replicas.
        - restic - a command that times out can remove its lock, and the time limit
          also applies to reading an archive.
        - restic - list and fetch archives from read-only and locked repositories.
        - restore - ``before stack/NAME`` includes the first object of a stack that
          was removed after a quiet period.
        - restore - ``restore_at`` with a time no longer applies later removals. An
          object whose removal cannot be dated is kept and reported.
        - restore - do not take a worker that finds no manager for a running manager.
        - restore - refuse, instead of succeeding, when the swarm already runs and
          does not match ``restore_at``.
        - restore, recover_quorum - keep tasks on the nodes with their local data.
          A task whose data is lost stays pending and is named; ``swarm_allow_empty_volumes``
          starts it.
        - restore, recover_quorum - match lost managers regardless of letter case
          and port.
        - restore, recover_quorum - refuse to stop an engine whose daemon configuration
          would keep it from starting.
        - restore, recover_quorum - start standalone containers and tasks with the
          restart condition ``none`` again.
        - restore, recover_quorum, verify_backup - do not fail on a swarm that has
          a plugin service.
        - restore, recover_quorum, verify_backup - do not start a root CA rotation
          in a swarm whose CA was rotated before.
        - swarm_archive_fetch - ``latest`` is the newest archive of the swarm in question.
          If that is ambiguous, the run lists the swarms, and ``swarm_archive_cluster_id``
          chooses one.
        - swarm_archive_fetch - accept relative paths and ``~`` again.
        - swarm_backup - after a failed copy, wait for the manager, and report the
          engine's error if it does not come back.
        - swarm_backup - check local volumes again after releasing the holds of an
          interrupted run.
        - swarm_backup - start standalone containers again even if the manager does
          not become ready after a cold backup.
        - swarm_backup - the manager comes back if its disk fills up while the engine
          is stopped.
        - swarm_backup_info - return ``directory`` again, and accept the connection
          options of the action group.
        - swarm_backup_info - the drill works with a long data root, with one below
          ``/tmp``, ``/run`` or ``/etc``, and with a swarm that has an external CA.
          The same applies to ``bring_back``, ``replay`` and the rehearsal of an engine
          upgrade.
        - swarm_backup_info - the engine of the drill no longer sees the host's devices
          and legacy plugins or writable kernel settings, and does not start if a
          mount of the host stays writable.
        - swarm_engine - do not start a manager without a node certificate, because
          its engine would delete the raft store.
        - swarm_engine, health - never restart an engine whose configuration, certificates
          or raft store would keep it from starting again.
        - swarm_engine, health, unlock - heal a manager that the swarm lists as down
          after its engine has restarted.
        - swarm_engine, health, unlock - start the standalone containers again that
          an engine stop has ended.
        - swarm_info - ``reboot_required`` is null, with a warning, when ``dnf needs-restarting``
          is missing or fails.
        - swarm_info - fail on a TLS error instead of reporting ``daemon_down``, which
          the fence took for a stopped manager.
        - swarm_info - leave no ssh client behind on the controller after giving up
          on a frozen host.
        - swarm_member - a rejoin keeps the advertised port, the listen address and
          the data path address, and reconnects standalone containers to their overlay
          networks, also after an interruption.
        - swarm_member - no longer advise installing ``cryptography`` when the node
          certificate is missing or damaged.
        - swarm_node - check a drain again after waiting for jobs, because a task
          with local data may have arrived.
        - swarm_recover - undo the settings that an interrupted recovery noted in
          the file ``swarm.settings``.
        - verify_backup role - look up the unlock key of a backup without a manifest
          in the escrow.
      deprecated_features:
        - swarm_restore - ``lend_address`` now has the effect of ``move_address``.
          ``interface`` and ``prefix`` are ignored, and ``lent`` is always false,
          because no address is added to the host.
      major_changes:
        - The playbook ``backup_data`` stores volumes, bind mounts, dumps and images
          with a raft archive as one recovery point, in a restic repository or a directory
          on the controller. With ``swarm_recovery_point``, ``restore`` and ``replay``
          bring the data back before any task starts. ``restore_data`` restores a
          volume, service or stack of a running swarm. The documentation has recipes
          for PostgreSQL, MariaDB and SQLite.
        - repair - new playbook and role, with the modules swarm_repair and swarm_worker_identity.
          It repairs a damaged raft log or snapshot, task database, state files and
          certificates without a backup, and rescues a running single manager whose
          disk is damaged.
        - restore, move_manager - change the address of a swarm's only manager without
          a second host, in any subnet. The manager and its workers keep their node
          IDs. The engine of each worker restarts once.
      minor_changes:
        - A misspelt variable is reported with a suggestion, as an error if given
          with ``-e`` and as a warning otherwise. List your own variables with similar
          names in ``swarm_unrelated_variables``.
        - Add ``swarm_disposable_volumes``, ``swarm_shared_volumes``, ``swarm_allow_empty_volumes``
          and the module ``swarm_hold``. Plans show what will happen to each service.
        - All modules that connect to the engine have the option ``timeout`` again.
        - An error about a missing or broken library lists all required libraries
          and programs that the host lacks.
        - Archives - open copied directories, zip files, repacked and renamed archives,
          and tar files with absolute paths, sparse members, setgid bits, macOS metadata
          or extra files.
        - Lists, object names, times and unlock keys are accepted in every unambiguous
          form, see ``docs/input.md``.
        - Operations refuse to restart a snap or rootless engine, and no longer guess
          its data root.
        - Plans are labelled as plans with every callback, and an unconfirmed run
          says first that all checks passed.
        - The AWX example has job templates, surveys and optional schedules to back
          up, verify and restore data.
        - The error for an engine that fails to start quotes the journal.
        - The stdout callback ``quorate.swarm.summary`` prints only the plan, the
          progress, the result and each error once.
        - The variables ``report_title``, ``report_archives`` and ``rebalance_minimum_moves``
          work again.
        - backup - ``backup_method`` defaults to ``auto``, which makes a hot backup
          where a stop would interrupt an application or the quorum. Set ``cold``
          to always stop the engine.
        - backup - the new variable ``backup_cluster_id`` limits a run to one swarm.
        - backup role - ``backup_leader``, ``backup_settle_timeout`` and the result
          key ``collected`` are back.
        - bootstrap and every rejoin - the host variables ``swarm_listen_address``
          and ``swarm_data_path_address`` set these addresses.
        - bring_back, replay - the playbooks also run on the workers, to list their
          volumes.
        - bring_nodes_back - point workers at managers that have moved, instead of
          rejoining them.
        - copy_archive role - ``copy_archive_result`` and the entry point ``copies``
          are back.
        - health - ``health_ask_timeout``, ``health_settle_timeout``, ``health_backup_level``,
          ``health_root_ca_days``, ``health_snapshot_size`` and the results ``health_info``
          and ``health_archives`` work again.
        - health - add the findings ``engine_cannot_start``, ``manager_stays_down``,
          ``service_unpinned``, ``hold_left``, ``service_parked`` and ``containers_left_stopped``.
        - health - compare the clocks of the hosts and the controller (``clock_skew``,
          ``certificate_not_yet_valid``, option ``health_clock_skew``).
        - health - for an engine that is down, pending or in state error, quote Docker's
          message, name the damage on disk and give one command that fixes it (``engine_cannot_start``,
          ``engine_failed``). Warn when a start would destroy swarm state (``start_would_lose_data``);
          ``health_remedy`` skips such an engine.
        - health - quote why tasks cannot be allocated, scheduled or started, in ``service_below_replicas``
          and the new ``tasks_stuck``.
        - health - remedies show their effect on the applications, and keep tasks
          with local data on their node.
        - health - test the cluster, gossip and overlay ports between the nodes (``cluster_port_blocked``,
          ``gossip_port_blocked``, ``overlay_port_blocked``), and report a missing
          ingress network (``ingress_missing``).
        - health, report - with ``swarm_data_repository``, show the last backup and
          the last verification of each volume, and report missing, old, incomplete
          and failed ones. The metrics, alert rules and dashboard cover them too.
        - maintain - add ``maintain_handlers``, and refuse a missing handler before
          any node is drained.
        - membership - the role is available again, with a deprecation warning.
        - metrics - the role works again, with a deprecation warning.
        - move_manager - move a single manager that is down, locked, or in state error
          because its listen address is gone.
        - playbooks - ``swarm_managers_group`` and ``swarm_workers_group`` can be
          set in the inventory.
        - playbooks - a single host given as ``-i HOST,`` is the manager, so a one-node
          swarm needs no inventory file.
        - prepare - install restic on all nodes when ``swarm_data_repository`` is
          set, and name what the controller needs.
        - prepare - the new playbook installs the host requirements with apt or dnf,
          or into a private virtual environment.
        - recover_quorum - add ``recover_quorum_move_address`` for a survivor whose
          host has another address.
        - restore - ``restore_nodes`` maps lost nodes to hosts of other names, which
          get their labels and placement constraints.
        - restore - list all obstacles in the first run, each with its remedy.
        - restore - print the point in time reached, and a timeline of the whole run.
        - restore, recover_quorum, bring_nodes_back, move_manager - a play of one
          host, or of the managers alone for recover_quorum, reaches the other hosts
          by delegation again.
        - restore, recover_quorum, bring_nodes_back, move_manager, remove_node - the
          variables for joining, lost and former nodes, time-outs, expired certificates
          and draining work again.
        - schedule role - add ``schedule_lock_inventory``. A schedule that locks the
          inventory file keeps doing so.
        - schedule role - all options of the first release are back. A timer that
          fires at most once an hour again has a random delay of up to 15 minutes;
          set ``schedule_random_delay=0`` to turn it off.
        - swarm_address, swarm_member, swarm_recover, swarm_restore - the options
          ``force``, ``start_engine`` and ``reissue_certificate`` and all earlier
          return values are available again.
        - swarm_archive_fetch - accept ``DIRECTORY/latest``, add the option ``relative_to``,
          and return ``source`` and ``renamed``.
        - swarm_archive_fetch - add the options ``cluster_ids`` and ``place``, and
          return ``name`` and ``cluster_id``.
        - swarm_backup - ``leader=step_down``, ``peer_docker_host`` and ``settle_timeout``
          are back.
        - swarm_backup, swarm_backup_info - list cluster (CSI) volumes in the manifest
          and the inventory, and verify them in the drill.
        - swarm_bring_back - add the options ``allow_other_swarm``, ``archive_name``,
          ``volumes``, ``disposable_volumes``, ``shared_volumes`` and ``allow_empty_volumes``,
          and return what is left out or substituted.
        - swarm_copies - entries accept ``become``, a restic ``timeout``, and relative
          paths on the controller.
        - swarm_engine - add the states ``prepared`` and ``ready``, the options ``allow_unstartable``
          and ``drained``, and the return values ``containers`` and ``healed``.
        - swarm_escrow - the option ``entries`` imports the keys of another escrow
          with their times.
        - swarm_history - add the options ``compared_at`` and ``show_fields``, and
          return ``missing``.
        - swarm_info - ``gather=data`` lists what data backups are planned from.
        - swarm_info - add ``errors``, ``ports`` and ``clock`` to ``gather``, ``ingress``
          and ``subnets`` to ``networks``, and ``certificate_valid_from`` to ``state_directory``.
        - swarm_info - gather ``tasks`` and return the cluster spec and the details
          of the engine again.
        - swarm_info - return ``forwarded_addresses`` and ``state_directory.managers``.
        - swarm_member - add the options ``availability`` and ``finish_rejoin``, and
          the result ``rejoin_unfinished``.
        - swarm_quorum - return ``zones`` again.
        - swarm_rebalance - accept ``all`` again, with a deprecation warning.
        - swarm_recover - add ``preview``.
        - swarm_recover, swarm_restore - add the options ``move_address``, ``advertise_address``,
          ``listen_address`` and ``data_path_address``, and the return value ``moved_from``.
        - swarm_restic_archive, swarm_restic_fetch - both modules are back, and name
          their replacements in a warning.
        - swarm_restore - return ``point`` and ``revoked_join_tokens``.
        - swarm_restore, swarm_recover - add ``host_storage``, ``keep_parked``, the
          volume options, and the result ``impact``.
        - swarm_unlock - restore the options ``restart_if_stuck`` and ``dead_man_timeout``,
          and the result ``kek_version``.
        - swarm_unlock_key - ``rotate`` accepts ``never``, ``always`` and ``older_than``
          as well as a boolean. All former options and return values are available
          again.
        - verify_backup - print the warnings about each archive.
        - verify_backup - with ``verify_backup_data``, restore the data of a recovery
          point into scratch volumes, run the check command of each service on it,
          and record the results in the repository.
      release_summary: Applications keep their local data through every operation,
        input is never silently ignored, and the names of both earlier releases work.
        See ``docs/porting.md`` before you upgrade.
      removed_features:
        - place_command filter - use the module ``quorate.swarm.swarm_archive_fetch``.
        - report_page filter - use the role ``quorate.swarm.report``.
      security_fixes:
        - Unlock keys given as one string, such as ``KEY1,KEY2``, are no longer printed
          with ``-vvv``.
        - history - hide commands, arguments, health checks, driver options and labels
          that may hold passwords. ``history_show_fields`` shows chosen ones.
        - restore - warn when an archive brings back a revoked root CA or join token.
    fragments:
      - 1.0.0.yml
      - abandoned-join.yml
      - backup-full-disk.yml
      - bring-back-and-replay.yml
      - copies.yml
      - data-backups-setup.yml
      - data_backups.yml
      - data_evidence.yml
      - drill.yml
      - engine-restarts.yml
      - forced-new-cluster.yml
      - hand-made-backups.yml
      - health-causes.yml
      - input.yml
      - maintain-order.yml
      - output.yml
      - prepare.yml
      - recovery-options.yml
      - rejoin.yml
      - repair.yml
      - restore-and-history.yml
      - restore-anywhere.yml
      - settings.yml
      - unlock-keys.yml
      - workloads.yml
    modules:
      - description: Rename the volumes that are named after the Docker Swarm node
          that this host replaces
        name: swarm_data_adopt
        namespace: ''
      - description: Store the volumes, dumps and images of a Docker Swarm node in
          a restic repository
        name: swarm_data_backup
        namespace: ''
      - description: Restore volumes, bind mounts and images on a Docker Swarm node
          from a restic repository
        name: swarm_data_restore
        namespace: ''
      - description: Stop Docker Swarm services for a data restore, and start them
          on the nodes with their data
        name: swarm_data_services
        namespace: ''
      - description: Test\-restore backups of Docker Swarm volumes, and run a check
          command on them
        name: swarm_data_verify
        namespace: ''
      - description: Pass keys between an escrow's task file and the modules (internal)
        name: swarm_escrow_mirror
        namespace: ''
      - description: Check that the play has the handlers that a task file notifies
        name: swarm_handlers
        namespace: ''
      - description: Keep Docker Swarm tasks with local data on their node while it
          restarts
        name: swarm_hold
        namespace: ''
      - description: Give the only manager of a Docker Swarm the new address of its
          host
        name: swarm_move
        namespace: ''
      - description: Point a Docker Swarm worker at managers whose addresses have
          changed
        name: swarm_reconnect
        namespace: ''
      - description: Store or read a recovery point of Docker Swarm data
        name: swarm_recovery_point
        namespace: ''
      - description: Diagnose and repair the damaged swarm state of a node, without
          a backup
        name: swarm_repair
        namespace: ''
      - description: Install the libraries and programs that this collection needs
          on a host
        name: swarm_requirements
        namespace: ''
      - description: List the volumes and Docker Swarm task containers of this host
        name: swarm_storage_info
        namespace: ''
      - description: Release the Docker Swarm services that a restore or a quorum
          recovery has parked
        name: swarm_unpark
        namespace: ''
      - description: Issue new certificates for workers from the CA in a manager's
          raft store
        name: swarm_worker_identity
        namespace: ''
    plugins:
      callback:
        - description: Print the plan, the progress and the result of a swarm operation
          name: summary
          namespace: null
      lookup:
        - description: Warn that a role of this collection is deprecated
          name: deprecated
          namespace: null
        - description: Choose the hosts of a play, and fail if there are none
          name: play_hosts
          namespace: null
        - description: Read a variable of this collection as its roles do
          name: setting
          namespace: null
    release_date: '2026-12-26'
