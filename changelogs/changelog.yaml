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
      breaking_changes:
        - A misspelt variable is an error with ``-e``, and a warning otherwise. ``swarm_unrelated_variables``
          exempts your own.
        - A run fails if no host matches, or if Ansible has cut an ``-e`` value at
          a space.
        - Deprecated variables have no defaults, and some defaults and results differ
          from 0.1.0.
        - Filters need complete ``swarm_info`` results.
        - Operations refuse to move a task away from its local data.
        - These defaults may differ from those of your installation of 0.1.0. ``backup_leader``
          is ``step_down``, and ``backup_settle_timeout`` is the wait timeout. The
          module options ``timeout`` and ``dead_man_timeout`` are 60 and 300 seconds.
          ``wait_timeout`` is 120 seconds in ``swarm_member``, and 300 in ``swarm_node``.
          ``start_engine`` of ``swarm_member`` is true. A new schedule has its own
          lock file (``schedule_lock_inventory``), and a random delay of up to 15
          minutes (``schedule_random_delay``).
        - These results may differ from those of your installation of 0.1.0. ``nodes``
          and ``services`` in ``health_result.swarms[]`` are lists, and the statistic
          ``quorate_health`` has the counts. ``verify_backup_result`` covers all hosts,
          and ``verify_backup_newest`` counts the archives of each swarm. A reachable,
          empty host that is declared lost is joined. An existing directory for off-site
          archives keeps its mode. ``swarm_unlock_key`` with ``keep_key_file=false``
          removes the saved key file even if no keys are given.
        - backup - ``backup_method`` defaults to ``auto``, which makes a hot backup
          if a stop would interrupt an application or the quorum. ``backup_cluster_id``
          limits a run to one swarm.
        - swarm_archive_fetch - ``latest`` refuses to choose between swarms, unless
          ``swarm_archive_cluster_id`` is set.
      bugfixes:
        - A rejoined node keeps its labels, addresses and placement constraints, also
          after an interruption. Advertised addresses behind NAT are accepted.
        - Modules no longer start an engine with damaged swarm state, which could
          delete or truncate it, or stop one that could not start again.
        - Read archives from read-only and locked restic repositories.
        - Standalone containers and tasks with the restart condition ``none`` are
          started again after an engine restart.
        - The AWX example fails its workflow when a job fails.
        - backup - the manager comes back if its disk fills up while the engine is
          stopped.
        - bring_back, replay - keep subnets, VXLAN IDs and node constraints, report
          what is left out, and refuse another swarm's archive unless ``bring_back_allow_other_swarm``
          is set.
        - history - report changes of every field, and print times with their zone.
        - maintain - follow the order of the plan, wait for apt's locks, and run notified
          handlers after a failure.
        - replay - no longer skip services with "job" in a label, variable or path.
        - restore - ``restore_at`` no longer applies later removals, and fails if
          the running swarm does not match it.
        - restore, recover_quorum - fail if a worker cannot join, support plugin services,
          and start no root CA rotation.
        - swarm_info - a TLS error is no longer reported as ``daemon_down``, which
          fencing took for a stopped manager.
      deprecated_features:
        - swarm_restore - ``lend_address`` has the effect of ``move_address``. ``interface``
          and ``prefix`` are ignored, and ``lent`` is always false.
      major_changes:
        - Operations never start a task away from its local data. ``swarm_disposable_volumes``,
          ``swarm_shared_volumes`` and ``swarm_allow_empty_volumes`` make exceptions.
        - backup_data - new playbook. It stores volumes, bind mounts, dumps and images
          with the swarm state as one recovery point. With ``swarm_recovery_point``,
          ``restore`` and ``replay`` bring the data back before any task starts.
        - prepare - new playbook. It installs the requirements on the nodes.
        - repair - new playbook. It repairs a damaged raft log, snapshot, task database
          or certificate without a backup.
        - restore, move_manager, recover_quorum - change the address of the only manager
          without a second host. Nodes keep their IDs.
        - restore_data - new playbook. It restores a volume, service or stack in a
          running swarm.
      minor_changes:
        - A single host given as ``-i HOST,`` needs no inventory file.
        - Archives can also be directories, zip files or repacked tar files.
        - The AWX example backs up, verifies and restores data.
        - The callback ``quorate.swarm.summary`` prints only the plan, the progress,
          the result and the errors.
        - The variables, roles, modules and options of 0.1.0 are accepted, some with
          a deprecation warning.
        - bootstrap - ``swarm_listen_address`` and ``swarm_data_path_address`` set
          these addresses, also for a rejoin.
        - bring_nodes_back - give workers the addresses of moved managers instead
          of rejoining them.
        - health - test the ports and clocks of the nodes, and explain stuck tasks
          and engines that cannot start.
        - health, report - show the last backup and verification of each volume, also
          as metrics and alerts.
        - maintain - add ``maintain_handlers``, and support dnf5 and version locks.
        - restore - ``restore_nodes`` maps lost nodes to hosts with other names. The
          first run lists all obstacles.
        - verify_backup - ``verify_backup_data`` restores data into scratch volumes
          and runs each service's check command.
      release_summary: Backups of application data, repair without a backup, and operations
        that keep tasks with their local data.
      removed_features:
        - place_command filter - use the module ``quorate.swarm.swarm_archive_fetch``.
        - report_page filter - use the role ``quorate.swarm.report``.
      security_fixes:
        - Limit the unpacked size and path depth of archives.
        - Unlock keys given as one string are no longer printed with ``-vvv``.
        - history - hide fields that may contain passwords, unless ``history_show_fields``
          names them.
        - restore - warn when an archive brings back a revoked root CA or join token.
        - verify_backup - the engine of a test restore no longer sees the host's devices,
          plugins or writable kernel settings.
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
      - description: Test-restore backups of Docker Swarm volumes, and run a check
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
  1.1.0:
    changes:
      breaking_changes:
        - A dump that uses edited example commands of 1.0.0 lacks the other files
          on the database's mount. Replace the commands with a recipe.
        - A playbook that needs confirmation changes nothing without it. ``restore``
          and ``recover_quorum`` used to start, unlock and join nodes.
        - 'Add ``strategy: linear`` to your own plays if they would use a strategy
          such as ``free``.'
        - An operation fails if it leaves an application worse off, unless ``swarm_accepted_findings``
          lists the problem.
        - Each destination in ``swarm_copies`` also gets a recovery sheet. In a directory,
          that sheet is not encrypted.
        - In an execution environment, an escrow file is read-only unless ``swarm_persistent_paths``
          lists its directory. Reports and metrics on the job's own disk cause a warning.
        - In an execution environment, backups to a directory on the controller are
          refused unless ``swarm_persistent_paths`` lists it.
        - Plans name the published ports that will close. ``backup_method=auto`` avoids
          that, unless ``backup_managers_take_traffic`` is false.
        - Playbooks set the linear strategy, and roles refuse one that lets hosts
          run ahead. With ``free``, plans were made from partial results.
        - Retention prunes only what was stored under the same rules, unless ``swarm_prune_all_series``
          is set.
        - backup_data - a command with a pipeline needs a shell with ``pipefail``,
          and a restore command must read all its input.
        - backup_data - fail if selected data is lost or its task has left it, until
          ``backup_data_give_up`` names it.
        - backup_data - recovery points have manifest version 2, which 1.0.0 cannot
          read. The image of a dumped service is saved too. A hanging dump ends within
          ``backup_data_time_limit``, which ``schedule`` sets.
        - backup_data - the check for lost data also compares the swarm with the points
          of 1.0.0. The unchanged example commands of that release cause a warning,
          so replace them with a recipe.
        - restore_data - refuse to replace storage in ``swarm_shared_volumes`` from
          several nodes at once.
        - restore_data - refuse to restore one node's local data over a path that
          is now on a network file system.
        - schedule - try the command as its user before installing it, instead of
          reporting success for a timer or cron job that cannot run. Set ``schedule_trial=false``
          if Ansible or the hosts are set up later.
        - verify_backup - on ansible-core 2.16, a failed verification with an unreachable
          host exits with 4 instead of 2.
      bugfixes:
        - A drain keeps a service's own ``node.id!=`` constraint.
        - AWX example - ``configure.yml`` creates all schedules, and keeps the variables
          of the inventory. A failure is reported under any limit, also for health
          and key rotation. Survey defaults no longer override the inventory.
        - Data backups fail at once on a full repository disk, with restic before
          0.14, or if restic would corrupt a symbolic link. Files cut short by a full
          disk or power failure no longer block the repository.
        - Data restores handle nested copies and mounts, linked and bound volumes,
          pre-created directories, SELinux hosts and both image stores.
        - Dumps made with the examples of 1.0.0 are restored into the service's ``PGDATA``,
          get MariaDB's health check login, and are refused if truncated (SQLite).
        - Engine restarts remove leftover VXLAN interfaces, which kept tasks from
          starting.
        - Extra variables of one operation, such as ``bring_nodes_back_host`` or ``rejoin_manager_host``,
          no longer redirect the steps of ``restore``, ``recover_quorum``, ``repair``,
          ``move_manager``, ``renew_trust`` and ``report``.
        - Mask all of a password that contains ``@`` in the address of a repository.
        - Messages name ``-K`` for a missing sudo password, the valid hosts for a
          wrong ``restore_host``, and ``--limit`` for managers that it leaves out
          of a health check.
        - Operations refuse to overwrite a damaged label of a temporary change, or
          one of a newer release.
        - Overlapping runs no longer stop an engine or service that another run relies
          on.
        - Roles that join nodes apply ``docker_host`` and the other connection options
          when they read the join token.
        - backup - a manual backup no longer deletes the history of a schedule, and
          copies of several swarms no longer collide.
        - backup_data - a dump no longer loses its end if restic reads slowly. A failure
          in a pipeline fails the command, and so does a restore command that leaves
          input unread.
        - backup_data - each swarm uses the selection of its own hosts.
        - backup_data - pause and copy a volume instead of dumping it if it has another
          writer or is mounted by subpath.
        - backup_data - retention keeps the last readable copy of all data, and removes
          nothing after an incomplete listing.
        - bring_back, replay - a service that was archived during a drain or rebalance
          comes back without the temporary constraint or replica count.
        - health - no remedy separates a task from its data.
        - health, swarm_info - a task does not count as running if its node is down
          or it is in a crash loop.
        - history, report - no longer list a change of ``membership`` after the first
          update of a node.
        - maintain, drain_managers, remove_node - no longer wait until the timeout
          for a task that no other node can take.
        - move_manager - ``move_manager_hosts`` accepts subscripts and regular expressions.
        - remove_points - do not count a point whose data is missing as complete,
          in the list or in the warning that no complete point will be left.
        - repair - rejoin a manager that was rolled back to a machine snapshot, and
          keep ``tasks.db`` after an unrelated failure.
        - restore - a newer swarm state could be deleted instead of quarantined, or
          be replaced without ``restore_replace_state``.
        - restore, recover_quorum, bring_nodes_back - restart a worker that has other
          gossip keys, and fail if one stays cut off. Replace tasks that their service
          name does not reach.
        - restore, recover_quorum, move_manager - fail if tasks that were held during
          the outage cannot be released. A held service keeps its ``update_config``.
        - restore, recover_quorum, repair - an unresponsive engine is not fenced while
          its socket, service or start timer is active.
        - restore, replay - one failed copy or image no longer keeps other services
          down. ``latest`` includes data that the newest point did not select. A host
          that replaces several nodes gets the labels of all.
        - swarm_copies - store the copy if only ``RESTIC_REPOSITORY`` names the repository.
          It was reported as made, but not stored.
        - unlock, repair, bring_nodes_back, bring_back - keep tasks on their data.
          They could start on empty volumes when the quorum returned.
        - verify_backup - report an archive whose unlock key is missing as not verified,
          and name ``swarm_unlock_keys``.
      deprecated_features:
        - The filters ``archive_copies``, ``cron_fields``, ``host_addresses``, ``name_list``,
          ``needs_become``, ``prometheus_metrics``, ``schedule_command``, ``superseded_copies``
          and ``time_spent`` print a warning that names their replacement. They will
          not be removed.
        - swarm_plan - the option ``seen`` is no longer needed. It keeps working.
      major_changes:
        - Operations that change a swarm end by checking its applications, and fail
          if they made something worse. ``maintain`` checks after each node. The statistic
          ``quorate_applications`` has the result.
        - backup, backup_data, verify_backup - report success and failure to ``swarm_heartbeat_url``,
          as Healthchecks and Uptime Kuma expect.
        - backup_data - copy recovery points to ``swarm_data_copies``. Other playbooks
          read a copy with ``swarm_data_use_copy``.
        - backup_data - the label ``quorate.swarm.backup.recipe`` selects dump, restore
          and check commands for PostgreSQL, MariaDB or SQLite. The unchanged example
          commands of 1.0.0 select it too.
        - move_data - new playbook and role that move services to other nodes with
          their volumes and bind mounts.
        - restore_files - new playbook and role that list the files of a recovery
          point, and restore files or a whole volume into a directory or a new volume,
          without stopping or overwriting anything.
      minor_changes:
        - A warning about several hosts is printed once. Plans announce no stopping
          tasks on empty hosts, and timelines name only phases that had work.
        - AWX example - add off-site copies, heartbeats, age and rclone, export and
          import of the escrow, and templates for ``prepare``, ``unlock``, ``list_backups``
          and ``restore_files``.
        - Add the retention rule ``keep_yearly`` and the metric ``quorate_swarm_data_backup_copied``.
        - Playbooks and modules start faster, and recoveries make fewer module calls.
        - The collection installs from a checkout with ``ansible-galaxy collection
          install .``, and the links of its manual work in the installed copy.
        - The manual is shorter, has a glossary, and quotes the error messages. ``ansible-doc``
          marks deprecated and internal names.
        - backup, backup_data - store a recovery sheet beside each copy, and name
          the secrets that a restore needs.
        - backup_data - a repository accepts ``node_repository``, ``node_environment``,
          ``limit_upload`` and ``limit_download``.
        - backup_data - back up a network volume or a path on a network file system
          once, from one node, if its exact name is selected. It was skipped before.
        - backup_data - leave paths out with the label ``quorate.swarm.backup.exclude``
          or with ``swarm_data_exclude``.
        - backup_data - mark the copies that are not the current data of any task
          in the report.
        - bring_nodes_back - ``bring_nodes_back_send_back`` moves tasks back to their
          data.
        - drain_managers, rebalance, remove_node - add ``drain_managers_move_data``,
          ``rebalance_move_data`` and ``remove_node_move_data``, which move local
          data instead of refusing.
        - health - add the findings ``data_move_unfinished`` and ``data_move_undone``.
        - health - report lost or abandoned data, closed published ports, broken overlay
          networks, missing IPVS or iptables rules, a replaced swarm and a blocked
          CA rotation.
        - health - report what an interrupted operation has left on a service, with
          the command that finishes or undoes it.
        - list_backups - new playbook and role that list the archives and recovery
          points of every place, with time, size, content, state and last verification,
          also when no node answers.
        - prepare - install rsync on swarms with several nodes, and warn if it is
          unavailable.
        - recover_quorum - with ``recover_quorum_force=false``, a confirmed run only
          starts and unlocks managers.
        - remove_points - name the repository in the plan, and list points as ``list_backups``
          does.
        - remove_points - new playbook. It lists or removes recovery points, also
          on a full disk.
        - report - tables fit the page, also on narrow screens.
        - restore, recover_quorum, bring_nodes_back - reconnect overlay networks at
          once.
        - restore, replay, restore_data - ``swarm_data_from`` chooses among the copies
          of several nodes.
        - restore_data - ``restore_data_cancel`` cancels an unfinished restore.
        - restore_data - restore network storage with ``restore_data_network=true``.
        - swarm_info - add the subsets ``applications``, ``overlay`` and ``storage``.
          ``ansible-doc`` marks the new options of all modules.
        - verify_backup - read a rotating part of the whole repository with ``verify_backup_read_parts``.
      release_summary: Reliable dumps, database recipes, and a check of the applications
        after every operation. If any service has a dump, make a new recovery point
        after the upgrade. Read ``docs/start/upgrading.md`` first.
      security_fixes:
        - backup_data - refuse data that contains archives, swarm state, unlock keys
          or the secrets of tasks, because every node can read the repository.
        - swarm_copies - refuse an address such as ``s3:host/bucket`` in place of
          a directory. Archives were written to a local directory of that name; delete
          it.
    fragments:
      - awx.yml
      - data-copies.yml
      - excludes-and-network-storage.yml
      - heartbeat.yml
      - list-backups-restore-files.yml
      - move_data.yml
      - schedule-trial.yml
    modules:
      - description: 'Internal: list the archives of a directory or a restic repository'
        name: swarm_archive_info
        namespace: ''
      - description: 'Internal: restore files of a volume into a directory or a new
          volume'
        name: swarm_data_extract
        namespace: ''
      - description: 'Internal: list the files in the backup of a volume'
        name: swarm_data_files_info
        namespace: ''
      - description: 'Internal: hand services over to the node that gets their data'
        name: swarm_data_handover
        namespace: ''
      - description: 'Internal: move volumes and bind mounts from one node to another'
        name: swarm_data_move
        namespace: ''
      - description: 'Internal: reconnect the gossip of a restarted manager'
        name: swarm_gossip
        namespace: ''
      - description: 'Internal: report the outcome of a backup or verification to
          a monitor'
        name: swarm_heartbeat
        namespace: ''
      - description: 'Internal: read a join token from a manager'
        name: swarm_join_token_info
        namespace: ''
      - description: 'Internal: check the settings of a playbook without running it'
        name: swarm_preflight
        namespace: ''
      - description: 'Internal: list the recovery points of each repository'
        name: swarm_recovery_point_info
        namespace: ''
      - description: 'Internal: check that a schedule could run its playbook'
        name: swarm_schedule_trial
        namespace: ''
      - description: 'Internal: move tasks back to the nodes that have their data'
        name: swarm_send_back
        namespace: ''
    objects:
      role:
        - description: List archives and recovery points
          name: list_backups
          namespace: null
        - description: Move services to other nodes with their data
          name: move_data
          namespace: null
        - description: List or restore files of a recovery point, without replacing
            anything
          name: restore_files
          namespace: null
    plugins:
      lookup:
        - description: 'Internal: whether the running role sends a heartbeat'
          name: heartbeat_wanted
          namespace: null
    release_date: '2026-12-28'
  1.2.0:
    changes:
      breaking_changes:
        - A finished or resting job fails neither ``health`` nor the application check,
          and may run on another node each time. Give the label ``quorate.swarm.job=false``
          to a server that could be mistaken for a job.
        - Release 1.1.0 takes suspect copies for good ones, so its retention can delete
          the last good copy in a repository that both releases use.
        - Restores and moves refuse a host whose ``userns-remap`` ID range differs
          from that of the data.
        - Roles refuse the strategies of Mitogen, which cannot run their modules.
        - The new checks have these remedies. If a secondary repository cannot be
          read, set up the relay. If a host has another ``userns-remap`` range, add
          the lines that the error prints. If a new finding fails ``health``, follow
          its remedy or list it in ``swarm_accepted_findings``. With ``health_fail_on=warning``,
          the new warnings fail a run too.
        - '``swarm_recovery_point=latest``, or a time, takes the newest good copy
          of each task''s data and the newest good archive, also from incomplete points.
          The plan gives the age of older copies. Give an ID to restore exactly one
          point. The statistic ``recovery_point`` of ``restore_data`` names the point
          of the newest restored copy.'
        - backup_data - ``backup_data_give_up`` also accepts a suspect copy as good.
          Retention may then remove the older copies.
        - backup_data - a repository can need more space. Retention counts the good
          copies in incomplete points, so these points can stay longer, and the space
          of removed points is usually freed after a week instead of by each backup.
        - backup_data - fail if a secondary repository (``swarm_data_copies``) cannot
          be read as a restore would read it.
        - backup_data - if the dump of a task that keeps crashing fails, store its
          files as a suspect copy, and warn instead of failing. The module ``swarm_data_backup``
          has the option ``groups[].fallback`` for this.
        - backup_data - no longer fail for a service that has never started, or for
          an unreachable node that had no data when a backup last saw it.
        - backup_data - run ``restic check`` each time, and fail if the repository
          is damaged. A point whose content was missing used to count as complete.
          The report and ``list_backups`` print the commands that repair the damage.
        - bring_back, replay - leave a finished job out, unless it is named as ``service/NAME``.
        - health - if both the swarm and the inventory have a single manager, warn
          instead of failing. Set ``health_fault_tolerance=1``, the former default,
          to keep the failure.
        - health - the new findings ``data_repository_damaged``, ``inodes_exhausted``,
          ``ended_task_running`` and ``mount_covered`` are errors, and fail the run.
        - move_data - fail, and name the volume, if a deployment has started a task
          on other data during the move.
        - move_data - once a task has run well on the target, a failure no longer
          returns the services to the source, because that would discard their writes.
          Cancelling such a move needs the new ``move_data_discard_writes``.
        - move_data - refuse a target that lacks a read-only path, its files, or a
          shared volume that the service mounts. Refuse an rsync without ACLs or extended
          attributes already in the plan.
        - move_data - the label ``quorate.swarm.move`` has version 2, which 1.1.0
          cannot read. A move that 1.1.0 began can still be finished or cancelled.
        - prepare - fail if a node cannot reach the configured data repository.
        - restore - the swarm comes back before large data, and each service starts
          when its own data has arrived. ``restore_first`` sets the order.
        - restore_data, move_data - refuse while a one-shot job is running on the
          data, and do not run a finished job again. A move gives a finished job the
          new constraint and 0 replicas. ``swarm_rerun_jobs`` names the jobs that
          should run again.
        - summary callback - the verdict, the problems and the next command now follow
          the line ``Finished.`` or ``Failed.``, and messages are wrapped at 120 columns.
          The volumes in ``health`` and the phases of a recovery need ``-v``. Scripts
          that search this output should use ``-v`` and ``QUORATE_SUMMARY_WIDTH=0``.
        - swarm_data_repository - ``stall_timeout`` is 20 minutes by default.
        - swarm_data_repository - unless ``timeout`` is set, a transfer has no overall
          time limit. It ends after ``stall_timeout`` seconds without progress.
        - verify_backup - ``latest`` also verifies the newer, suspect copies that
          a restore would skip. A full disk, a timeout or a lost connection gives
          the result ``untested`` instead of ``failed``.
        - verify_backup - a copy that does not fit on the host is only read, and no
          longer fails the run.
        - verify_backup - a copy that is only read has the result ``read``, and no
          check command runs on it. The result ``untested`` still fails the run.
        - verify_backup - the report says "3 of 3 copies of data good", and then how
          far they were tested. It used to count only the copies with a check command,
          as "verified".
      bugfixes:
        - A delegated step uses the ``swarm_engine_service`` of the host on which
          it runs.
        - A monitoring agent that mounts a custom data root no longer blocks restores
          and moves.
        - A run that falls back to an older recovery point no longer advises choosing
          another one.
        - A service that keeps crashing no longer fails an operation that happened
          to see it running at the start.
        - All modules find programs in ``/usr/local``, even if sudo's ``secure_path``
          omits it.
        - Backups work with portable builds of Python, which lack some Linux constants.
        - Copying or fetching an archive no longer fails when another task on that
          host removes its temporary directory.
        - Errors of restic show their cause instead of a stack trace.
        - Files that are rebuilt from a dump get the SELinux label of their original
          directory.
        - If a promotion in an autolocked swarm is overdue, the node's tasks with
          local data are held. The node may have locked itself, and Swarm would start
          them elsewhere on empty volumes.
        - Printed commands repeat the inventory and the connection options of the
          run, so they can be pasted. Error messages no longer alter paths that contain
          the name of an option.
        - Restores and moves give the missing directories above a bind mount their
          original owners and modes.
        - Restores, replays, drains and engine stops no longer wait for periodic jobs,
          or for services that were already broken.
        - Secondary repositories can be read with an SSH agent, and with a private
          CA on Python 3.13.
        - The README and the quick start left bind mounts out of the backup, and scheduled
          a backup without volumes. If you followed them, add ``swarm_data_bind_mounts=true``,
          and check ``schedule_playbook``.
        - The application check notices a node that is cut off from an overlay network,
          also if other nodes are outside the play.
        - The manual's retention examples include ``keep_last``. With ``keep_daily``
          alone, a second backup replaces the earlier one of the same day. Add ``keep_last``
          if you have copied these examples.
        - With ``userns-remap``, find the swarm state of a stopped engine.
        - backup, maintain - do not release the tasks that an unfinished move holds
          on their node.
        - backup_data - a large volume no longer uses up the time limit before small
          data and dumps are stored. The next run continues an unfinished upload,
          and a run that takes more than a day stores its point.
        - backup_data - an image that is saved with a dump is reported as skipped
          only for the nodes on which a restore would not load it.
        - backup_data - if a manager's login shell printed any text, the archive in
          a complete point could not be restored. Archives are now checked after they
          are fetched, and the affected points can be restored.
        - backup_data - ignore ``lost+found`` among the volumes, and back up a set-aside
          volume if a container mounts it.
        - backup_data - look for the bind mounts of a stopped service on the nodes
          that meet its constraints, instead of failing.
        - backup_data - record the volumes of a global job as used on every node.
          A restore brought back those of only one node.
        - backup_data - warn if the image for a dump cannot be saved, because the
          engine does not list it or lacks its layers.
        - health - ``health_remedy=replace`` could leave the promoted worker in the
          state ``error``, or locked. It now removes the lost managers before the
          promotion, and restarts the engine of a worker that has joined through one
          of them.
        - health - a worker that is off is only a warning, also if its inventory name
          differs from its host name. If only its engine is stopped, the remedy starts
          the engine instead of removing the node.
        - health - do not blame the firewall if a clone has displaced a node in the
          gossip, if a Docker bridge covers a node's address, or if another overlay
          network proves that the port is open.
        - health - give a working remedy for a ``start-first`` update that waits for
          the host-mode port of its own old task.
        - health - report a global service whose tasks have all failed and are not
          restarted.
        - health, renew_trust - advise ``repair`` for an expired root CA, which Docker
          cannot rotate.
        - health, report and the example alerts - count the archives inside recovery
          points as backups.
        - move_data - a move can be cancelled if its source has lost the data, or
          is marked as down during the cancellation.
        - move_data - do not wait for resting, failing or never-started services.
          The timeout sent a healthy database back to its older data on the source.
        - move_data - stay on the target if a deployment removes the new constraint
          while the tasks start.
        - move_data - transfer files that end in zeros correctly if the target has
          rsync before 3.3.
        - place_command and report_page filters - restore both filters, which 1.0.0
          had removed. They return what they returned in 0.1.0, and print a deprecation
          warning.
        - report - do not show a resting or finished job as lacking replicas.
        - restore - a repeated run also rotates an unlock key that the archive restores
          but its manifest does not name.
        - restore - if a service was moved after the backup and its new node has survived,
          pin the service to that node instead of starting it on the outdated data.
        - restore - if a stopped manager lacks data of the recovery point, the error
          says how to start its engine outside the swarm. It advised a plain start,
          which fencing then refused.
        - restore - no longer advise creating an empty directory to release a service
          whose bind mount has no backup.
        - restore, recover_quorum, rejoin_manager - do not run a finished job again
          by changing its constraints, and name the jobs that Swarm itself may run
          again.
        - restore, recover_quorum, verify_backup - accept state from the middle of
          a key rotation, which failed with "the unlock key does not open this manager
          any more". The swarm gets the key of its raft store.
        - restore, replay - use the lists of disposable and shared volumes that the
          recovery point records, so that a lost inventory does not keep services
          parked. The recovery sheet has these lists too.
        - restore_data - an unfinished move blocks only the restore of the services
          that it moves.
        - restore_data - do not report a service as running again when it has crashed
          after its start.
        - rotate_unlock_key - do not report the key or autolock as unchanged when
          the connection or the module fails during the change.
        - swarm_backup - do not archive a copy from the middle of a key rotation.
          A hot backup copies the state again.
        - swarm_backup - do not refuse a backup that starts while the unlock key is
          being rotated.
        - swarm_member - after a host has left, wait until its overlay networks are
          removed. An immediate join could leave its tasks cut off from the other
          nodes.
        - verify_backup - do not report "0 of N copies verified" when all copies were
          restored and none has a check command.
        - verify_backup - the recipes no longer fail an intact database because of
          its timeout settings, or because of an index that only the application can
          compute. They report what they have not checked.
      major_changes:
        - Operations distinguish jobs from servers, and do not run a finished job,
          such as a migration, again. The service label ``quorate.swarm.job`` overrides
          the detection. See ``docs/operations/local_data.md``.
        - backup_data - mark the copy of a volume as suspect if it is empty, has shrunk
          drastically, has the files of a failing database instead of its dump, or
          failed verification. Retention keeps the last good copy, which an emptied
          volume used to displace. ``list_backups`` names suspect copies, and ``remove_points``
          warns before it removes a last good one.
        - backup_data - read only the changed files of large volumes, and pause a
          service only for the files that change during the backup. An idle volume
          is not paused. See ``backup_data_full_copy`` and ``backup_data_reread_days``.
        - restore_data - ``restore_data_in_place`` restores a volume that does not
          fit on its disk twice, and ``restore_data_undo`` brings the overwritten
          data back.
      minor_changes:
        - A plan that awaits confirmation ends with the command that confirms it.
        - Add the host variable ``swarm_state_directory``, for a stopped engine whose
          data root cannot be detected.
        - An entry ``ID:NAME`` in ``swarm_accepted_findings`` accepts a finding for
          one service or node only.
        - The collection no longer patches Ansible's module packer or Python's ``zipimport``.
          Each module call takes slightly longer.
        - The new variable ``swarm_data_points`` restores some of the data from another
          point, for example a newer, suspect copy.
        - backup_data - predict whether a pause would exceed its limit or the free
          space, also in check mode, and fail without pausing the service. Name the
          tasks that failed during a pause.
        - backup_data - upload small volumes in parallel, and show the progress of
          long transfers. The list of data before the report is printed only in check
          mode.
        - backup_data - warn of points that are dated in the future, and name the
          data for which retention keeps an old point.
        - backup_data - with ``swarm_data_select=all``, warn of each writable bind
          mount that is not backed up.
        - docs - the quick start has a complete production setup, and the main runbooks
          show sample output. New pages cover sizing, and custom dump commands for
          MySQL and MongoDB. The example repository backs up and verifies data too.
        - health - add the warnings ``bind_mount_not_selected``, ``data_copy_suspect``,
          ``engine_disabled``, ``forwarding_off``, ``node_cloned``, ``overlay_covers_hosts``,
          ``overlay_tcp_blocked``, ``service_purpose_unclear``, ``start_first_with_data``,
          ``task_out_of_memory``, ``tasks_keep_crashing``, ``update_paused`` and ``volume_options_ignored``.
          ``node_id_twice`` names the clone.
        - health - for a missing image, say if a recovery point has it, or if the
          engine has changed its image store.
        - health - give remedies for full disks, failed health checks, log drivers,
          volume mounts, container runtimes and pulls, for damaged images, for a gateway
          bridge without a subnet, and for used-up restart attempts.
        - health - the finding ``fault_tolerance_too_low`` names ``health_fault_tolerance``
          if all managers are reachable.
        - health - the remedies ``restart`` and ``reboot`` unlock an autolocked manager
          if the run has its key.
        - health, maintain - know the defect ``local_image_rejected`` of Engine 29.6.
        - move_data - advise a backup after a move.
        - prepare - add ``prepare_restic`` and ``prepare_restic_sha256`` for distributions
          whose restic is too old.
        - prepare - warns of an invalid entry in ``swarm_data_copies``.
        - repair - extend an expired root CA with the same key. This restarts all
          engines, and changes the join tokens.
        - repair - set a corrupt network database (``local-kv.db``) aside.
        - report - list the main and secondary repositories, each with its newest
          recovery point.
        - restore, recover_quorum, bring_nodes_back - new workers join before the
          managers, and a service starts as soon as the node with its data has joined
          (``roles/restore/README.md``).
        - restore, restore_data - continue an interrupted download if the node has
          restic 0.17 or newer.
        - restore_data - ``image/SERVICE`` restores a saved image without the data.
        - restore_data - a rerun after an interruption restores the same copies, even
          if there is a newer backup.
        - rotate_unlock_key - ``rotate_unlock_key_only`` accepts a list of fingerprints
          for a swarm.
        - schedule - warn if ``swarm_data_repository`` is set and no schedule will
          run ``backup_data``, or if ``~`` in its path gives the scheduled user another
          repository than yours.
        - summary callback - ``backup_data`` prints a row for each node of a swarm
          with many volumes, and one line for the reminders that have not changed
          since the previous recovery point. ``-v`` prints everything.
        - summary callback - lists are tables, nodes have their inventory names, and
          Ansible's warning about a discovered interpreter takes one line.
        - swarm_backup_info - return ``recorded_key_fingerprints``, which identifies
          the unlock key of a restored swarm.
        - swarm_info - return ``workloads.activities``, ``workloads.jobs``, ``applications.engine_started``
          and ``state_directory.root_ca_expires``.
        - swarm_info - returns ``state_directory.join_address``.
        - swarm_info - the option ``await_probation`` waits until new tasks are ten
          seconds old. Recoveries use it to inspect the hosts once instead of twice.
        - swarm_recovery_point_info - return the ``nodes`` of each recovery point.
        - swarm_restore, swarm_recover - the manager no longer restarts a second time
          to give its workers time to reconnect. ``steps`` therefore has no entry
          ``give the workers time``.
      release_summary: Backups keep the last good copy of each volume and read only
        what has changed, and operations leave finished jobs alone. Some runs that
        passed now fail, and some that failed now only warn. Read ``docs/start/upgrading.md``
        first, and upgrade all controllers that write to one repository.
    fragments:
      - data_backups.yml
      - data_restores.yml
      - health.yml
      - hosts.yml
      - jobs.yml
      - manual-examples.yml
      - moves.yml
      - promotions.yml
      - recovery_time.yml
      - restored_filters.yml
      - retention_examples.yml
      - rotating_key.yml
      - short-output.yml
      - summary.yml
    modules:
      - description: 'Internal: restore large data after the swarm, and release its
          parked services'
        name: swarm_data_arrival
        namespace: ''
      - description: 'Internal: test the route from a node to the data repository'
        name: swarm_route_info
        namespace: ''
    release_date: '2026-12-31'
  1.3.0:
    changes:
      breaking_changes:
        - Backups also store small read-only bind mounts, and the images that no registry
          is known to have. Run ``backup_data --check``, and check that they fit any
          quota of your storage. A node without data then needs restic too. The setting
          ``image`` of a service declines its image.
        - If you alert on the statistic ``suspect`` of ``backup_data``, also watch
          ``kept``.
        - Release 1.2.0 forgets the kept copies, so its retention can delete them.
          It also restores read-only bind mounts as ordinary data, and cannot finish
          a restore in place that this release has begun. Upgrade all controllers
          that use one repository.
        - backup_data - the copies from before a volume had shrunk, which retention
          never removed, expire 90 days after the first backup with this release.
          That backup warns of them once. The older points of data that is no longer
          backed up stay for 90 days if a service still mounts it. Otherwise the first
          backup can remove them.
        - backup_data - the statistics count and list the local images and read-only
          bind mounts with the other images and volumes. A selected path that no service
          mounts is backed up from every node that has it. The nightly check is shorter
          if the controller keeps its restic cache and, for S3 or SFTP, has rclone.
        - backup_data, health - give the label ``quorate.swarm.job=true`` to unpinned
          jobs with local data. Otherwise a job with a restart delay below ten minutes
          fails both playbooks when it changes nodes, and so does one with the condition
          ``on-failure`` while it runs. Also label the jobs that ``health`` reports
          as ``service_below_replicas`` after they have succeeded, or a restore runs
          them again.
        - health - a volume that awaits its large data is the error ``data_restore_unfinished``.
          The new warnings fail a run with ``health_fail_on=warning``. The statistics
          and metrics count the gaps in the readiness as warnings. The note ``old_clients_refused``
          applies to every Engine 29, but only if a service mounts the Docker socket.
        - health, swarm_quorum - a stale entry at the raft address of another manager
          fails both. ``minimum_fault_tolerance`` can also fail, because ``can_lose``
          excludes followers that are down.
        - restore, replay - an emptied volume comes back empty, and the run prints
          the command for the copy from before. Such a copy is not suspect, so a clean-up
          needs no ``backup_data_give_up``. To get a former mount, the directory of
          a removed service or a volume that is now disposable, name it in ``restore_data``
          or ``restore_files``.
        - restores - the image that made a dump loads it, so extract the dump with
          ``restore_files`` to load it into a newer version. Recovery points of 1.2.0
          and earlier do not record the specs of services, so a plan cannot say whether
          these have changed.
        - roles - the defaults of a role that includes ours, or depends on it, override
          our defaults of the same name, such as ``backup_keep``. List your own variables
          in ``swarm_unrelated_variables``.
        - swarm role - the shared ``swarm_*`` settings have no role defaults, so an
          unset one is undefined in your own tasks. Read it with ``lookup('quorate.swarm.setting',
          'swarm_backup_directory')``.
        - swarm_unlock_key - a new key is stored in the configured escrow, unless
          ``escrow_cluster_id`` is an empty string.
      bugfixes:
        - An engine whose unit sets ``DOCKER_CERT_PATH`` is no longer reported as
          unable to start.
        - In AWX, a plan names the variable that confirms it, and printed commands
          no longer name the job's deleted files.
        - Operations refuse to stop a service that does not run the engine, and fail
          if the engine survives the stop. With a wrong service name, a cold backup
          restarted that service, copied the state of the running engine, and succeeded.
        - The AWX example enables pipelining, because a cancelled job left credentials
          in ``~/.ansible/tmp`` on the nodes.
        - 'The check before an engine stops finds ``"firewall-backend": "nftables"``,
          with which Engine 29 does not start in a swarm.'
        - archives - refuse a tar file whose first member has a negative size in its
          extended header. With recent Pythons, that member was skipped.
        - backup, backup_data - create a restic repository only if the storage answers
          that it has none. With restic 0.14, a storage that refused reads had its
          repository initialized again, which made every backup in it unreadable.
        - 'backup_data - ``image: false`` overrides ``swarm_data_images``, and the
          warning about a lost digest names all services of the image.'
        - backup_data - a finished job whose last run was on a node that a restore
          has replaced no longer fails every backup.
        - backup_data - a node no longer fails with ``invalid data returned`` when
          it reads an index file that another node is still uploading to the controller's
          directory.
        - backup_data - a pack that cannot be downloaded is no longer recorded as
          corrupt, and retention waits if the repository could not be checked.
        - backup_data - a service in a crash loop no longer uses up the attempts of
          a paused copy before the copy begins.
        - backup_data - data that is no longer backed up keeps its last point instead
          of its whole history.
        - backup_data - do not estimate 0 seconds for an upload that restic has read
          but not yet sent.
        - backup_data - fail if a main or secondary repository that the swarm has
          used is gone, as when its disk is not mounted, instead of creating a new
          one. ``swarm_data_allow_new_repository`` allows that. The swarm remembers
          its repositories in the labels ``quorate.swarm.repository.*``.
        - backup_data - keep the copy from before also if the backup meets a failing
          service between two crashes.
        - backup_data - rebuild a corrupt index of ``points`` in a directory. For
          a backend, errors name the command.
        - backup_data - report a corrupt snapshot file in a directory, even if restic
          has cached it.
        - backup_data - retention is postponed if the previous point or the verification
          record cannot be read.
        - backup_data - retention keeps the copy from before a service began to fail,
          also without a dump.
        - backup_data - staging no longer fills the application's disk. The estimate
          counts the blocks of directories, and a task's backup stops if the free
          space falls to 256 MiB while its files are staged or uploaded.
        - backup_data - the image of a database with a dump is saved and kept while
          that database is stopped.
        - backup_data and restore_data roles - with a password login, a transfer to
          or from the controller's directory outlived a killed run, and its data lock
          refused the next run. The transfer now ends with the run.
        - backup_data, health - check the data of a service whose last two tasks exited
          with status 0. Such a server counted as a job, and could start on an empty
          volume without an alarm. An undeclared one-shot job that changes volumes
          now causes a warning.
        - backup_data, health - notice the loss of the only volume of a service that
          has been scaled to 0 since before its first backup.
        - bring_back, replay - warn that a periodic job will run at once also if it
          is a global service.
        - health - ``old_clients_refused`` no longer advises Engine 29.3.0, which
          still refuses API versions below 1.40.
        - health - a periodic job whose next run waited on a node that has been removed
          counts as resting, as it does while that node is down.
        - health - a task that has left its data is still an error after a playbook
          has removed that host's former node entry.
        - health - advise ``recover_quorum`` instead of ``repair`` after a failed
          ``--force-new-cluster`` with autolock.
        - health - count the verifications of secondary repositories, and count copies
          without a check command apart.
        - health - lower the number of managers that may fail if two managers cannot
          connect to each other.
        - health - report a stale entry as ``stale_manager``, and print its removal.
        - health - report the lost address of a manager instead of blocked ports at
          that address.
        - health - warn of a manager of the inventory that is in no swarm.
        - health - warn of overlay networks that have not formed, also in the first
          two minutes after an engine start.
        - health, backup_data - ``backup_data_give_up`` for one replica no longer
          hides a later move of another replica to the same volume.
        - health, backup_data - report a replica that has left its data for the restored
          volume of another replica. That restore was taken for a decision about both.
        - health, unlock, bring_nodes_back - print a command that starts a server
          that its restart policy has left down, on its data. Report a global service
          that has lost only some of its tasks in this way.
        - list_backups - show a point whose files could not be read as unchecked,
          not as damaged.
        - maintain - a reported outage no longer includes the time since the last
          restore.
        - maintain - hold a service on its data while it waits for a restart delay
          of less than ten minutes, unless it is a declared job.
        - maintain, backup, unlock - do not wait for a job that rests during its restart
          delay.
        - move_manager, recover_quorum, restore - name both volumes when a task returns
          to its data and leaves newer writes behind.
        - playbooks - an empty value, such as an empty survey answer, stands for the
          option's default.
        - recipes - with an unofficial image, the errors about ``PGDATA`` and root's
          password no longer give only a remedy that cannot help.
        - recover_quorum, repair, move_manager, history - recover the key of an interrupted
          rotation, as ``unlock`` does. All of them store it in the escrow.
        - recover_quorum, restore - do not take a stale entry at the manager's own
          address for a manager that may be running.
        - restic 0.14 - remove a truncated download from its cache, where it failed
          every later run.
        - restore - a deployment can no longer start a task on an empty volume that
          awaits its large data. If a deployed task has started on another node or
          on a bind mount, the restore or its rerun keeps the download and what the
          task wrote, and starts the service on its data. ``health`` reports volumes
          that await their data.
        - restore - load every saved digest of a tag, and count the unpacked size
          of a compressed image in the space check.
        - restore - pull an image before loading its copy from the classic store into
          the containerd store, so that later backups can save it.
        - restore - restart a service that gave up while its database was loading,
          and warn if a service that ran in the archive has exited.
        - restore - start a service with several replicas and local data that is pinned
          to the ID of a replaced worker.
        - restore - start the known servers that had exited with status 0 when the
          archive was made.
        - restore, bring_nodes_back - a job of swarm-cronjob that is pinned to the
          ID of a replaced node no longer runs outside its schedule.
        - restore, recover_quorum - wait for a service that was down only because
          its node was, and let it start early. It used to count as broken.
        - restore, replay - a task that had left its data when the recovery point
          was made returns to that data. It used to start on the volume that Swarm
          had created for it on another node.
        - restore, restore_data - keep a partial download after any error of the storage,
          unless the copy is proven bad or the disk is full.
        - restore, restore_data - restore a dump in the saved image that made it,
          even if its tag has moved.
        - restore, restore_data, restore_files, verify_backup - fail if restic skips
          a snapshot that may be the newest recovery point or archive, instead of
          taking an older one without a warning.
        - restore_data - a restore in place reads the copy before it stops the services,
          and reads the stored data back before it deletes anything. With a damaged
          repository it destroyed files that were intact on the disk. The services
          stay stopped for longer.
        - restore_data - an undo no longer deletes paths that the restore in place
          had excluded and a later backup includes.
        - restore_data - say that a service which is scaled to 0 stays stopped.
        - restores - ``latest`` takes the newest copy whatever its size. A compacted
          log or a consumed inbox no longer brings back old data. ``restore_data``
          and ``restore_files`` still take the last copy with content if all the named
          data is empty.
        - restores - a former mount, the directory of a removed service, the dump
          of a replaced volume and a volume that is now disposable are no longer taken
          from older points, and older files are not written into a newer copy.
        - restores - a plan prints one option for all the copies that it passes over.
          A second ``-e swarm_data_points`` that would cancel the first is refused.
        - restores - an entry of ``swarm_data_points`` is no longer overridden by
          that of a volume of the same pause.
        - restores - the files of a database that has exited cleanly are preferred
          to its older dump. A crashed database no longer holds back the volumes that
          its dump does not cover.
        - roles - a host that dropped out of the play before the role began counts
          as unreachable, not as a failed step.
        - roles - a role no longer reads results that an earlier role of the run has
          left.
        - roles - plans use ``swarm_advertise_address``, ``swarm_labels`` and the
          other variables of a host also if the play or a role sets them.
        - roles - settings in the defaults of a role that includes ours, or depends
          on it, apply to every step. That includes a role's own options, such as
          ``backup_keep``. List a name in ``swarm_unrelated_variables`` if it is your
          own.
        - roles - with ``run_once``, ``when``, ``delegate_to`` or too few hosts, a
          role works or names the keyword to change.
        - rotate_unlock_key - apply an explicit policy with ``rotate_unlock_key_autolock=enabled``.
          The new default policy ``auto`` acts as the default did before.
        - rotate_unlock_key - keep the key file copies of an interrupted rotation
          until its new key is in the escrow.
        - rotate_unlock_key - report the key that the managers have after a dropped
          connection, and succeed if the change is stored and verified. A run with
          nothing to do changes nothing.
        - rotate_unlock_key - rotate also after a rotation by hand or an interrupted
          run. Such a run kept a key that somebody may have seen. ``rotate_unlock_key_policy=never``
          finishes an interrupted rotation without another one.
        - summary callback - break lines only between clauses. Words such as ``bind
          mount /srv`` were laid out as a command, and lost their commas.
        - summary callback - list and count every warning. That of ``rotate_unlock_key``
          about a missing manager was left out.
        - swarm_copies - remove the lock of a killed restic, which failed every later
          copy.
        - swarm_data_copies - the relay answers 502 unless a listing confirms a 404,
          so that restic retries during an outage.
        - swarm_data_copies - the relay can read S3 servers that take a prefix for
          an object, such as SeaweedFS with versioning.
        - swarm_info, swarm_quorum - ``can_lose`` does not rely on a reachable follower
          whose node is down. If a stop depends on such a follower, the default backup
          avoids it, and a cold backup or ``swarm_quorum`` warns.
        - swarm_info, swarm_quorum and all quorum guards - members that share a raft
          address have one vote. The old entry of a manager that left by force and
          joined again is unreachable, so a backup no longer stops a manager that
          the quorum needs.
        - swarm_unlock_key - use a configured escrow without ``escrow_cluster_id``,
          and warn if a new key is neither stored nor returned. ``return_key`` also
          works with an escrow. The examples change the key on one manager only.
        - unlock, backup, maintain - a hold no longer starts an ended replica of another
          node on an empty volume.
        - verify_backup - a failed download is NOT VERIFIED and is not recorded, unless
          a hash is wrong or a listing lacks the data. A short outage of the storage
          marked a good copy as failed, and ``latest`` then restored older data.
        - verify_backup - read without restic's cache, which hid damage that made
          a restore on new hosts fail.
      minor_changes:
        - A deprecated variable that is listed in ``swarm_unrelated_variables`` is
          ignored.
        - Add ``swarm_require_readiness``, with which a gap in the readiness fails
          the run and its heartbeat.
        - The manual has one page on retention, two diagrams, and advice for Redis
          and Valkey. The reference lists public names before internal and deprecated
          ones.
        - The manual is sorted into folders, and pages on one subject are merged,
          so bookmarks may need an update. The porting guide is now ``docs/start/upgrading.md``,
          and the index by symptom is ``docs/runbooks/symptoms.md``. The examples,
          the alerting rules and the dashboard keep their paths.
        - backup_data - ``swarm_data_select`` accepts host paths that no service mounts.
        - backup_data - do not export a large image again if the previous recovery
          point has it.
        - backup_data - if a volume loses half of its bytes or files, retention keeps
          the copy from before for ``backup_data_kept_copy_days``. The new copy is
          no longer suspect. The statistic has ``kept``.
        - backup_data - leave busy files out of a live pass only if that is quicker
          than reading the volume.
        - backup_data - limit the trees in a node's restic cache to 256 MiB for each
          repository.
        - backup_data - record each node's engine version, minimum API version, image
          store, plugins, and the settings that services depend on (``gather=engine_setup``
          of ``swarm_info``).
        - backup_data - record standalone containers, and warn of their unselected
          bind mounts. The restore plan lists them.
        - backup_data - save the images that no registry is known to have, with both
          image stores. A failure to save or load one only warns.
        - backup_data - the summary callback shows skipped data and unchanged reminders
          only with ``-v``.
        - backup_data - walk the trees of older recovery points only weekly and after
          a prune. Every backup still checks all packs and the new snapshots.
        - backup_data - warn if a file changes during a pause, as when a process of
          the host writes to the volume.
        - backup_data - warn if the recipe ``mariadb`` has blocked writes to MyISAM
          tables for longer than ``backup_data_pause_limit``.
        - backup_data - warn of misspelt and misplaced labels, and suggest the recipe
          for a volume with a PostgreSQL database.
        - backup_data - with ``swarm_data_bind_mounts``, also store read-only bind
          mounts of up to 10 MB. They never make a point incomplete, and are restored
          only where they are missing, unless ``restore_data`` names the exact path.
        - backup_data role - warn about an entry of ``backup_data_give_up`` that matches
          nothing.
        - backup_data, verify_backup, health, report - say which services would return
          after the loss of all hosts, and with data of what age. The statistics,
          the metrics, an alerting rule and the recovery sheet have the same answer.
        - bring_nodes_back - ``bring_nodes_back_send_back`` also starts tasks that
          their restart policy has left down.
        - health - watch the free space of the containerd image store, and name the
          former image of a service that fails after its tag has moved.
        - list_backups - show each kept copy with its expiry.
        - restore - name the images that can be neither loaded nor pulled, and stop
          waiting for a service whose nodes lack its image or a bind source.
        - restore, maintain - the plan names the differences of the new engine, the
          services that they may affect, and the line to add.
        - restore_data - ``restore_data_give_up`` lets a cancellation end a restore
          in place that can be neither finished nor undone. ``swarm_data_restore``
          has the option ``give_up`` for it, and returns ``staged[].files``.
        - restores - the verdict names the services that got older data, and says
          whether their spec or secrets have changed since.
        - swarm_archive_fetch - add the option ``use_cache``.
        - swarm_data_backup - return the number of files of each copy in ``stored[].files``.
        - swarm_restore, swarm_backup_info - return the services that should run after
          a restore in ``servers`` and ``specs.servers``.
      release_summary: "This release fixes faults that could lose data:\n\n- With\
        \ restic 0.14, a storage that refused reads had its repository initialized\
        \ again, which made every backup\n  in it unreadable.\n- A restore in place\
        \ from a damaged repository destroyed intact files, and an undo could delete\
        \ excluded paths.\n- ``latest`` passed over a copy that had shrunk, and so\
        \ restored old data.\n- A task could start on an empty volume during a restore\
        \ or a hold, or after it had exited with status 0.\n\nEach backup now also\
        \ says which services would return after the loss of all hosts, and stores\
        \ the local images\nand configuration files that they need. ``docs/start/upgrading.md``\
        \ says what to check.\n"
    fragments:
      - engine-changes.yml
      - engine-service.yml
      - exact-quorum.yml
      - give-up.yml
      - global-jobs.yml
      - images.yml
      - jobs.yml
      - killed.yml
      - line-severities.yml
      - lost-node.yml
      - manual.yml
      - needed-files.yml
      - negative-size.yml
      - newest-copy.yml
      - nightly-cost.yml
      - own-plays.yml
      - power-failure.yml
      - readiness.yml
      - replica-gives-up.yml
      - restore-in-place.yml
      - restored-replicas.yml
      - staging.yml
      - storage-failures.yml
      - strayed.yml
      - summary.yml
      - unlock-keys.yml
      - unofficial-images.yml
    modules:
      - description: 'Internal: check how a play has called a role'
        name: swarm_entry
        namespace: ''
      - description: 'Internal: record in a swarm where it has a repository'
        name: swarm_repository_labels
        namespace: ''
      - description: 'Internal: restart services whose restart policy has left them
          down'
        name: swarm_restart_tasks
        namespace: ''
    release_date: '2027-01-01'
  1.4.0:
    changes:
      breaking_changes:
        - A host pattern as the managers' or workers' group is refused by ``bootstrap``,
          ``bring_nodes_back``, ``move_manager``, ``recover_quorum`` and ``restore``.
          The other playbooks warn of it.
        - If you loop over ``include_role`` with a destination that uses ``item``,
          look for stray directories that are named after archives.
        - Run ``backup_data`` once. Only new recovery points record the links to your
          mounts, the architectures of images, and what identifies a data disk.
        - With several swarms, run ``list_backups`` with ``--limit`` for each, and
          check that its off-site archives exist and are encrypted. Keep ``group_vars``
          beside the inventory.
        - backup, backup_data, rotate_unlock_key - a repository, destination or escrow
          inside the installed collection is refused. Move those files before you
          upgrade, and replace ``playbook_dir`` or ``role_path`` in their path.
        - backup_data - ``backup_data_give_up`` leaves the kept copies. Free their
          space with ``remove_points``.
        - backup_data - a point is incomplete if a disk was mounted over the data
          of a running task, which ``health`` reports as ``mount_covered``. With a
          new main repository, the backup fails until you restore or give up the data
          that was lost with the old one. If a declared job loses its local volume,
          one backup warns, and the last copy stays.
        - drain_managers, maintain, remove_node - a drain that would take the last
          node from a global service is refused, unless you set ``drain_managers_allow_stranded``,
          ``maintain_allow_outage`` or ``remove_node_allow_stranded``. A drain fails
          if the jobs that it waits for do not end in time.
        - health - the new warnings fail a run with ``health_fail_on=warning``.
        - maintain - the run fails if a data disk does not return after a reboot,
          unless you set ``swarm_allow_empty_volumes``. Custom tasks that an earlier
          release has run are due again.
        - move_manager - if a manager does not answer, the run moves the others, and
          fails unless ``move_manager_lost_managers`` lists that manager.
        - recover_quorum, move_manager - the run fails if a task with local data has
          moved despite its hold. After a recovery, the entry of a lost manager stays
          as a node that is down, until its host joins or you remove it.
        - restore - set ``swarm_archive_cluster_id`` if ``swarm_archive=latest`` is
          refused on a reinstalled server. A restore on blank hosts also needs it
          if the repository now has several swarms, because those without local data
          get recovery points too.
        - restore, replay - if the run fails because a task reads a restored bind
          mount on another host, apply the printed constraint, or list the path in
          ``swarm_shared_volumes`` if all hosts have the files. A restore refuses
          if a directory in place of a symbolic link would hide data. Once services
          run, ``replay`` only adds the labels that nodes lack, and warns of the other
          differences.
        - restore, restore_data - an exited service that only resembles a server stays
          down, and the run prints how to start it. A rejoin leaves its ``node.id``
          constraint too, and prints the update. Give the label ``quorate.swarm.job=false``
          to a real server of that kind.
        - restore_data - choose the node for the volume of a renamed or recreated
          service with ``restore_data_nodes``. To restore the copy of a lost volume's
          substitute, name its point.
        - roles - a confirmed run refuses an inherited ``ignore_errors``. Use a block
          with ``rescue``.
        - schedule - if another inventory has a schedule of the same name, set ``schedule_name``
          or remove that schedule first.
        - swarm_unlock_key - an unusable escrow fails the task, also with ``async``
          or an escrow task file, unless ``escrow_cluster_id`` is an empty string.
        - unlock - run ``repair`` if a manager is refused because its raft log is
          damaged in the middle.
      bugfixes:
        - All playbooks - ``ansible_host`` may use ``hostvars``. An address that cannot
          be rendered stops only the playbooks that join hosts.
        - All playbooks - warn of settings in ``group_vars`` or ``host_vars`` that
          Ansible does not give to the playbook. The trial of a schedule refuses them.
        - If restic is killed, for example for lack of memory, the error says so and
          has a remedy. It only named the exit status -9.
        - The example alert ``SwarmStandsNoLoss`` no longer fires for a single manager.
        - The guide for a single server sets up autolock, and lists all files that
          a recovery needs.
        - The manual's command for a mirror no longer mixes a new repository into
          it, which made the mirror unreadable.
        - The manual's commands for erasing a lost manager no longer disable Docker,
          which left that host down after its next reboot. If you have followed them
          and joined the host again, run ``systemctl enable docker.socket docker.service``.
        - all roles - give each swarm of a run its own settings. Plans used those
          of the first host, which could switch off the autolock of another swarm,
          skip its off-site archive, or store that unencrypted.
        - all roles - if the hosts of one swarm disagree on a setting, refuse to change
          the swarm. Backups and checks warn.
        - backup - a hot backup avoids a manager that is in maintenance.
        - backup - an archive of an unchanged swarm no longer replaces one that a
          rule such as ``keep_daily`` keeps.
        - backup, backup_data - a heartbeat URL gets success only if a swarm of its
          hosts was backed up. A manager that is in no swarm is named, and fails the
          run if its settings show that a whole swarm is missing.
        - backup, backup_data - report success to a swarm's own monitor if only other
          swarms of the run have failed.
        - backup, backup_data, rotate_unlock_key - refuse a path inside the installed
          collection, which an upgrade deletes.
        - backup_data - ``backup_data_give_up`` no longer releases kept copies; use
          ``remove_points``. The remedy for a lost volume deleted those of the service's
          other volumes.
        - backup_data - a failed job no longer makes the files of a running, dumped
          service suspect.
        - backup_data - an upload no longer fails because the locks of other uploads
          vanish while restic reads them.
        - backup_data - check the free space before exporting an optional image whose
          previous snapshot cannot be reused.
        - backup_data - do not crash when a volume shrinks after its last point was
          removed.
        - backup_data - do not fail when the volume of a declared job is removed.
          The failure also made the copy of an application with the same volume name
          suspect.
        - backup_data - do not list ``/etc/passwd``, ``/etc/group`` and ``/etc/hostname``
          as dependencies.
        - backup_data - do not warn of a recovery sheet that was stored on R2, or
          without ``s3:GetObjectVersion``.
        - backup_data - give an optional copy to small mounted files in system directories
          such as ``/etc/ssl/certs`` and ``/usr/local/bin``.
        - backup_data - keep a kept copy to the end of its printed day in every repository.
          A later loss, a new main repository, a lower ``backup_data_kept_copy_days``
          or the removal of the newest point could delete it earlier.
        - backup_data - keep the newest copy that has passed its check command, and
          keep it for 90 days after a later copy has failed. Retention could leave
          only corrupt copies of a database.
        - backup_data - refuse to store a point under the ID of another backup that
          began in the same second.
        - backup_data - remove a point that ``swarm_prune_all_series`` has spared
          for a kept copy when that copy expires.
        - backup_data - report a gap for a registry whose images are in no named volume,
          unless it is a pull-through cache.
        - backup_data - report a gap if an image is only in a registry of the swarm
          that has no volume for it, or if a database is in an anonymous volume above
          its selected mount. Both were forecast to return.
        - backup_data - report no gap for a read-only mount of a directory of mount
          points, such as ``/mnt``, or of one whose files are all in other copies.
        - backup_data - save a multi-platform image of the containerd store once for
          each architecture, not only from the first node.
        - backup_data - store a recovery point for a swarm without local data. Such
          a swarm was skipped or refused.
        - backup_data - store no point if the previous one cannot be read, unless
          that one is proven to be damaged. The backup forgot lost volumes, and ``latest``
          then restored their substitutes.
        - backup_data - the recovery sheet reads a remote main repository before a
          secondary one, which can be behind.
        - backup_data - with ``swarm_data_select=all``, warn instead of failing if
          nothing mounts a volume whose directory was deleted while the engine still
          lists it.
        - backup_data - with a new main repository, compare the swarm with the newest
          point of the secondary ones. The empty substitute of a lost volume became
          their ``latest``.
        - backup_data, health - notice a disk that was mounted over the volume of
          a running task.
        - backup_data, restore_data - the search for node keys, raft archives and
          repository passwords in a volume no longer ends early when an application
          renames a directory.
        - backup_data, restore_data - work on a node whose directory ``volumes`` is
          a symbolic link. The temporary volumes that earlier backups left there no
          longer count as data, and the next backup removes them.
        - backup_data, restore_data, move_data - no longer fail with ``Could not measure``
          when an application renames a directory while the size of its volume is
          measured.
        - backup_data, restore_data, restore - a network share whose server is down
          no longer blocks the backup and the restore of the node's local data, unless
          the share is selected.
        - bootstrap - accept ``0`` as a value of ``swarm_zone``.
        - bootstrap, restore - refuse a host pattern in place of a group, instead
          of leaving its hosts out.
        - bring_back, replay - a rerun no longer succeeds while a recreated service
          still cannot start.
        - bring_nodes_back, move_manager, recover_quorum, restore - warn of a worker
          that does not answer and stays down.
        - database recipes - raise the soft limit of open files. On Engine 29, the
          MariaDB recipe failed from about 1,000 tables.
        - drain_managers - warn if a manager has the data of a service that is scaled
          to 0.
        - drain_managers, maintain, remove_node, swarm_node - wait for running jobs
          of swarm-cronjob and those with the label ``quorate.swarm.job``. A drain
          stopped them, and started a labelled job again despite its restart condition.
        - drain_managers, remove_node, maintain, swarm_node, swarm_maintenance - a
          global service that would lose its last node counts as stranded.
        - health - ``health_remedy=replace`` keeps a lost manager that has the current
          data of a service, unless ``swarm_allow_empty_volumes`` is set.
        - health - ``tasks_keep_crashing`` counts tasks that exit with status 0 after
          a failed health check.
        - health - a disk that is too full for a module to start is the error ``disk_space``.
          The run used to succeed.
        - health - a global service whose last node is down is the error ``service_below_replicas``.
          ``health`` and ``remove_node`` name its data on that node.
        - health - do not report a dead overlay link as a blocked port, and name ``repair``
          for a huge ``tasks.db``.
        - health - notice two swarms also if each still lists all nodes.
        - health - print no confirmed command that joins a host to a swarm that does
          not list it.
        - health - print the repair without its confirmation whenever it may lose
          changes.
        - health - render a ``health_reboot_command`` in play or role variables for
          the lost host. With ``inventory_hostname`` in it, the first host of the
          play was power-cycled.
        - health, rejoin_manager, restore - say that a host is in a swarm of its own,
          as after ``docker swarm init``, and how it leaves.
        - maintain - a rerun completes a failed package upgrade. An unreachable apt
          mirror is a warning.
        - maintain - custom tasks may register ``health_result`` and ``backup_result``,
          but may not end the play.
        - maintain - do not put all nodes of a service into one round of workers.
        - maintain - do not restart an outdated engine after the quorum check or the
          drain of its node has failed.
        - maintain - do not upgrade an engine if the host that should test-restore
          the archive has dropped out.
        - maintain - do not wait for a service that was crashing before, and refuse
          a paused node whose tasks cannot move.
        - maintain - fail if an unreachable worker was skipped because its inventory
          name matches no node.
        - maintain - keep a node drained if a data disk does not return after its
          reboot.
        - maintain - no longer report a node as in service if no manager could be
          asked.
        - maintain - run a task file again if its content has changed, and print why
          a node is not due.
        - maintain - skip a swarm and fail unless this run has made a good backup
          of it. After a backup that was refused before its report, the nodes were
          maintained and the run succeeded.
        - maintain - use each host's own ``maintain_reboot``, ``maintain_tasks`` and
          package settings.
        - maintain, drain_managers - fail if a swarm was left out because none of
          its managers could be used.
        - move_data - refuse a bind mount with the files by which Ansible logs in.
        - move_manager - fail if a manager that may need a move does not answer, instead
          of reporting nothing to do.
        - move_manager - with several swarms, join a manager that has left only to
          the swarm that it was in.
        - move_manager, repair - hold the tasks with local data as soon as a lost
          quorum returns.
        - rebalance - refuse the method ``scale`` for a service with a volume for
          each slot, which got an empty volume.
        - recover_quorum - check mode no longer announces a new cluster if stopped
          managers can be started.
        - recover_quorum - hold the tasks with local data if starting or unlocking
          managers brings the quorum back. They could start on empty volumes.
        - recover_quorum - refuse to force a new cluster while the other running managers
          could form a second swarm.
        - recover_quorum - start stopped managers also while the survivor's engine
          hangs, as it does soon after the loss of the quorum. The run could leave
          them stopped, and force a new cluster without need.
        - recover_quorum - warn if an unusable manager has a newer raft log, and do
          not fail in check mode on locked managers.
        - recover_quorum, restore - keep the labels, availability and pinned services
          of a lost manager for its later join.
        - remove_node - refuse a host outside ``--limit`` whose node is unknown, instead
          of reporting it as gone.
        - remove_node - refuse a host that matches no node but may be a lost manager.
          The run succeeded, and left that manager in the quorum. For other names
          without a match, warn of the nodes that are down.
        - remove_node, rejoin_manager - a manager no longer leaves its swarm if the
          connection broke during its demotion.
        - remove_points - warn if a record of damage or verifications cannot be read,
          because it may hide a last good copy.
        - renew_trust - a rerun makes the copies of the new archive that the first
          run could not.
        - renew_trust - the verification fails with the cause if no host of a swarm
          answers after the renewal.
        - renew_trust - warn that the existing recovery points contain the old keys.
        - repair - delete an oversized ``tasks.db`` of a running engine, which no
          longer needs room for a copy.
        - repair - name a corrupt database of the volumes or the builder, and change
          nothing. The run used to take an intact worker out of its swarm.
        - repair - name the uncut copy of a log, and fail if the host of a node has
          no swarm state.
        - repair - refuse if a host becomes unreachable during its diagnosis. The
          swarm could be rebuilt from a less complete raft store.
        - replay - keep the labels and availability of nodes once services run.
        - replay - refuse to create a secret, config or network that ``replay_except``
          names.
        - report - label the quorum diagram, and hide empty columns in the HTML page.
        - restic repositories - a value like ``ANSIBLE_ASK_PASS=no`` no longer hides
          a missing repository or a lost pack.
        - restic repositories - if opening one times out, quote the error that restic
          retried, such as a missing bucket.
        - restore - a new host was kept out of the swarm for lack of a bind mount
          that the run had just restored, if a service that was not parked waited
          for that host. ``recover_quorum`` and ``repair`` now see restored directories
          too.
        - restore - an empty directory on mounted network storage no longer keeps
          a service parked.
        - restore - an unrelated swarm of one node in the inventory no longer fails
          a restore that has brought all nodes back.
        - restore - do not replace late data if the connection broke while its services
          were being stopped.
        - restore - explain that provisioning has joined the hosts into a new swarm.
        - restore - fail if a working service stays parked because its network storage
          is missing.
        - restore - name the rotation of the unlock key in the plan, also in check
          mode.
        - restore - no longer advise a rerun with ``restore_replace_state``, which
          discards the changes since the restore.
        - restore - only warn of a service that was already in a crash loop, also
          if its task ran at the moment of the backup.
        - restore - refuse ``swarm_archive=latest`` if the host has founded a new
          swarm, and an earlier one has archives too.
        - restore - refuse a point from before the archived manager's last promotion,
          from which no engine can start.
        - restore - refuse an archive on the host of another manager if that would
          lose their labels or availability.
        - restore - refuse the recovery point ``latest`` if a reinstalled single server
          has backed up a new swarm to the repository of its lost one. The run restored
          nothing and succeeded. Choose with ``swarm_archive_cluster_id``.
        - restore - restore the data of a registry inside the swarm before the services
          that pull from it start.
        - restore - the confirming command fixes a relative ``restore_at`` at the
          planned log entry.
        - restore - warn if provisioned files equal their backup, but have another
          owner.
        - restore, recover_quorum - a parked service that is on no network keeps its
          published ports in host mode. Its task used to start without them.
        - restore, recover_quorum, bring_nodes_back - fail if a worker's host is in
          another swarm, and join a host that is in both groups as a manager.
        - restore, recover_quorum, bring_nodes_back - the managers of an unrelated
          swarm no longer fail the report, and are not told to leave their swarm.
        - restore, renew_trust, rotate_unlock_key - end with a warning to save ``swarm_escrow_file``
          again if the unlock key has changed.
        - restore, replay - a run that had no files to download did not create a missing
          volume for data that was there, or record data that was kept or that an
          interrupted run had put in place. A ``replay`` that has only this to do
          now asks for confirmation once.
        - restore, replay - any file at a destination, such as a ``.gitkeep`` or a
          freshly initialized database, counted as surviving data, so the backup was
          not restored and the run succeeded. Content now stays only if it provably
          continues the backup. Otherwise the run fails until you choose with ``swarm_data_take_backup``
          or ``swarm_data_keep_content``.
        - restore, replay - fail if a task reads a restored bind mount on a host that
          did not get the data.
        - restore, replay - refuse to start a service on an empty network directory
          that had files at the backup.
        - restore, replay - the copy of a read-only bind mount adds the files that
          an existing directory lacks.
        - restore, replay - the data of a later point that has just been restored
          no longer counts as surviving data.
        - restore, replay - warn if a host has another image under the tag of a saved
          one.
        - restore, replay, restore_data - print an option beside each kept copy. The
          one command took the newest, which could be from after the loss.
        - restore, replay, restore_data - recreate the symbolic links on the way to
          a mount. Services behind a link stayed down, or got separate directories.
        - restore, replay, restore_data, restore_files - warn of an untested copy
          of data whose verification has failed.
        - restore, replay, restore_data, restore_files, verify_backup - do not load
          an image that was saved for another architecture. A host loads the one for
          its own architecture, or pulls the same digest. A restore of an older recovery
          point tries the pull first.
        - restore, restore_data - do not report reordered mounts, or new IDs of secrets
          and configs, as changes of a service.
        - restore, restore_data - do not start an exited service that only resembles
          a server. A finished init job could overwrite the restored data.
        - restore_data - a resumed restore downloads data again that was deleted meanwhile.
        - restore_data - after a failed start and an update of the service, a rerun
          reported success without restoring the data again. It now starts over. Any
          other rerun names the data that it leaves in place.
        - restore_data - also stop a service that binds the directory of a restored
          volume, instead of refusing the restore.
        - restore_data - name the data of a requested service that is not restored,
          the services that are rolled back although they were not requested, and
          the command that recreates a removed service.
        - restore_data - offer ``restore_data_nodes`` if services that share a volume
          have moved to different nodes.
        - restore_data - refuse ``latest`` if the repository has only the substitute
          of a lost volume.
        - restore_data - restore a volume whose directory was deleted while the engine
          still lists it.
        - restore_data - restoring the home directory of Ansible's user leaves its
          authorized keys and ``.ansible`` in place.
        - restore_data - the printed undo command leaves out the nodes on which nothing
          was overwritten.
        - restore_data - the volume of a renamed or recreated service could be restored
          on a node without its task. The run now refuses, and prints the command
          that chooses the node.
        - roles - a confirmed run refuses an inherited ``ignore_errors``, with which
          it went on after a failed safety check.
        - roles - ignore, with a warning, a wrapper role's default that is invalid
          for the option of the same name. A warning also names the wrapper whose
          default applies.
        - roles - loops and internal variables no longer hide ``item`` or another
          variable that a setting refers to. In a loop over ``include_role``, a copy
          went to another directory than the report named.
        - rotate_unlock_key, renew_trust, restore, swarm_unlock_key - write the escrow
          before making a new unlock key, and refuse if that fails. With a read-only
          store, or a first run without a vault secret, only the swarm had the new
          key.
        - schedule - refuse to replace the schedule of another inventory, and warn
          if the playbook or the limit changes.
        - schedule - warn of a time that the method ignores, of replaced arguments,
          and of a missing escrow file.
        - swarm_backup - check the unlock key again before the stop. A rotation during
          a cold backup left the manager locked.
        - swarm_unlock - refuse a manager whose raft log is damaged in the middle.
          The engine dropped all later changes.
        - swarm_unlock_key - fail before any change if the configured escrow is unusable.
        - unlock - fail if no manager of one of several swarms answers.
        - unlock, restore, recover_quorum and other recoveries - try ``swarm_unlock_keys``
          if the escrow cannot be read.
        - verify_backup - record a corrupt pack that a test restore meets. Later backups
          reused it, and succeeded.
        - verify_backup - record a failed restore or check command in every repository
          that has the copy.
      known_issues:
        - Docker keeps a manager's raft key when the unlock key is rotated, so an
          old archive and its key also decrypt later archives of that manager. The
          runbook of ``renew_trust`` says how to replace the raft keys.
        - maintain - a second run cannot tell an active run from a killed one, and
          takes over its node. Run one at a time.
      minor_changes:
        - The AWX example sets ``RESTIC_CACHE_DIR``, and describes how to keep that
          cache between jobs.
        - backup_data - also keep the copy from before a failed task, the last dump
          before a copy of the files, and the copy from before a second writer begins
          to fail. Warn of each loss that follows 14 days without one.
        - backup_data - name the label ``quorate.swarm.job`` when an undeclared job
          has left or lost its volume.
        - backup_data - reuse the snapshot of every unchanged image, including those
          below 64 MiB.
        - backup_data - the readiness lists engine labels, generic resources, plugins,
          node-local networks and volumes that were defined by hand as dependencies.
        - backup_data - warn of a running service whose copies have no file. ``empty_backup:SERVICE``
          in ``swarm_accepted_findings`` accepts that, and it fails no run.
        - health - add the warnings ``node_removed``, ``service_without_node``, ``services_unchecked``
          and ``worker_not_asked``.
        - health - list the kept copies as the information ``data_copy_kept``.
        - health and the application check - the warning ``host_port_missing`` names
          a container that lacks a port which its service publishes in host mode,
          as after a restore with an earlier release. It fails a run that has lost
          the port, or that was meant to restore the service.
        - restore - a rerun says ``already restored`` if the host's state comes from
          the same archive. The host records that in ``quorate-swarm-origin.json``,
          and ``swarm_info`` returns it as ``state_directory.origin``.
        - restore - the plan names a replacement host of another architecture.
        - restore - the plan names the node-local networks, volume definitions and
          network mounts that a new host lacks.
        - restore, replay - create the directory of a writable disposable bind mount,
          which is no longer a gap in the readiness.
        - restore, replay, restore_data - warn if data was on a separate file system
          that the host has not mounted.
        - restore, restore_data, move_data, backup_data - record for which replicas
          a volume was chosen, so that ``health`` notices a replica on the volume
          of another without a task history.
        - restore_data - warn if the image, container spec or secrets of a service
          have changed since its data was copied.
        - roles - warn of a repository password that is not a string, of a destination's
          key inside ``environment``, and of every unknown ``swarm_data_*`` variable.
        - swarm_archive_fetch - the entry ``*`` in ``cluster_ids`` allows any swarm
          if none of the listed ones has an archive.
        - swarm_data_restore - download up to four small volumes or bind mounts at
          a time.
      release_summary: "This release fixes faults that could lose data:\n\n- Any file\
        \ on a new host, even a ``.gitkeep``, cancelled the restore of that volume\
        \ or directory, and the run\n  succeeded.\n- In a run over several swarms,\
        \ all got the settings of the first, and one without local data got no recovery\
        \ point.\n- Retention could delete a kept copy before its printed date, and\
        \ the last copy that had passed its check.\n- A backup that could not read\
        \ the previous point forgot lost volumes, so that ``latest`` restored their\
        \ substitutes.\n- A restore could start a finished init job, which overwrote\
        \ the restored data.\n- ``maintain`` went on after a refused backup, and ``swarm_unlock_key``\
        \ changed the key with an unusable escrow.\n- Backups and keys with ``playbook_dir``\
        \ in their path were stored inside the installed collection.\n  **Move them\
        \ before you upgrade.**\n- ``recover_quorum`` could split a partitioned swarm\
        \ in two, and ``unlock`` let the engine cut a damaged raft log.\n\n``docs/start/upgrading.md``\
        \ says what to check.\n"
    fragments:
      - breaking.yml
      - checked-copies.yml
      - crash-loop-in-archive.yml
      - damaged-logs.yml
      - disks-and-reboots.yml
      - drains-and-removals.yml
      - earlier-swarms.yml
      - escrow-and-old-keys.yml
      - failed-preconditions.yml
      - health-unseen-outages.yml
      - host_paths.yml
      - images.yml
      - kept-copies.yml
      - killed_restic.yml
      - lost-controller.yml
      - many-volumes.yml
      - network-storage.yml
      - new-swarms-and-keys.yml
      - own-projects.yml
      - own_variables.yml
      - partitions-and-reruns.yml
      - proof-before-acting.yml
      - readiness_dependencies.yml
      - records-after-kill.yml
      - renamed-directories.yml
      - rented-storage.yml
      - repeated-replays.yml
      - restore-data-requests.yml
      - restored-directory-joins.yml
      - restored-tasks.yml
      - returning-managers.yml
      - runbook-steps.yml
      - secrets-in-busy-trees.yml
      - settings-per-swarm.yml
      - shared-inventories.yml
      - stalled_shares.yml
      - stateless_swarms_and_global_services.yml
      - summary.yml
      - survival.yml
      - volume-directories.yml
    release_date: '2027-01-04'
  1.5.0:
    changes:
      bugfixes:
        - Inventories with DNS names - a backup no longer fails because one manager
          is down, and ``restore`` no longer asks to declare managers lost that were
          reinstalled at their old addresses.
        - Remedies - correct the commands and advice for a manager's missing address,
          closed ports, a failed join, a worker that cannot be repaired, ``insecure-registries``,
          the choices of a restore, a kept copy after ``replay``, the undo of a removal,
          the trial of a schedule, a locked swarm, and the findings of several swarms.
        - backup_data - warn of a volume's second loss in a row, and keep the copy
          from before it. Retention could remove that copy.
        - backup_data, health, verify_backup - no longer raise false alarms for a
          service that runs again after a restart, a volume with an older usable copy,
          a node that was removed by force, or a run without ``become``.
        - maintain - the plan refuses a manager whose maintenance would lose the quorum,
          and names ``maintain_allow_outage``. The test restore uses the libraries
          of the new engine's packages.
        - rebalance - compare the total number of tasks on each node, so that services
          with few replicas also fill an empty node. A service with one task, a bind
          mount or an image without a digest must be named exactly for that; otherwise
          its outcome is ``crowded``.
        - recover_quorum, restore, bring_nodes_back - all nodes learn at once of a
          node that returns to the overlay networks. A run could end with ``overlay_unreachable``.
        - renew_trust - the plan refuses an external CA, an unusable escrow, and settings
          with which the backup would fail. These failed only after the confirmation.
        - restic repositories - stop early, and name the cause, if S3 rejects the
          credentials, a file belongs to another user, or the controller is in FIPS
          mode.
        - restore, replay - a volume that was copied to a new host no longer counts
          as a survivor unless it has all files of the backup. The run fails if ``swarm_data_take_backup``
          names exactly a volume or path that is kept.
        - restore_data - do not call a restore complete while its service fails.
        - rotate_unlock_key - the entry that a recovery keeps for a lost manager no
          longer blocks the rotation, and storing the current key needs only a quorum.
          ``restore`` says if it has not rotated the key.
      minor_changes:
        - AWX example - the survey of a backup can request a cold one, and that of
          a restore needs no variables for S3.
        - All playbooks - end with a verdict, also in Ansible's default output and
          in AWX. Plans are shorter, and ``-v`` prints the details. Findings and errors
          print the command that shows a plan, never a confirmed one.
        - The manual is merged into about 30 pages, so bookmarks may need an update.
          The special cases of each playbook are in its role's README.
        - backup_data - a repository directory with a generated password gets a second
          restic key, which saves half a second of CPU time for each volume. To change
          that password, remove both old keys.
        - health - ``health_restart_hosts`` adds working nodes to ``health_remedy=restart``.
        - prepare - install the library ``crc32c`` where a package or wheel exists.
          It speeds up reading a long raft log.
        - restore - an unconfirmed run that names no backup plans the newest one,
          and prints its command. ``restore_host`` defaults to the host that replaces
          the archived manager. ``latest`` also finds the archives in ``swarm_copies``.
        - restore, replay - end with the data that was kept instead of restored, and
          the command that takes its backup.
      release_summary: Every run ends with what has happened and what to do next,
        and the manual has one page for each task. On a swarm that has been in use,
        ``health`` and the backups need half the CPU time or less. Run ``prepare``
        again after the upgrade.
    fragments:
      - 1.5.0.yml
    modules:
      - description: 'Internal: print the verdict of a run'
        name: swarm_verdict
        namespace: ''
    plugins:
      lookup:
        - description: 'Internal: load a role''s planners'
          name: load_planners
          namespace: null
    release_date: '2027-01-05'
  2.0.0:
    changes:
      breaking_changes:
        - A directory in ``swarm_copies`` gets encrypted archives, named ``NAME.age``.
          Set ``swarm_backup_password``, and install ``pyrage`` on the controller.
          For a script that reads plain archives, set ``encrypt`` to false in that
          destination. The same holds for ``swarm_archive_copy`` with ``directory``.
          Earlier plain archives stay until retention removes them.
        - A host that is only in the workers' group gets no unlock key from the inventory
          or the escrow, no archive and no manager token. If you have promoted one
          by hand, move it to the managers' group.
        - A worker can be the ``host`` only of an encrypted directory in ``swarm_copies``.
          Move any other destination to another host, and replace the credentials
          that the worker had.
        - Four roles are gone, which Ansible reports only as not found. Replace ``fetch_archive``
          by the modules ``swarm_archive_fetch`` and ``swarm_archive_copy``, ``membership``
          by ``swarm_member``, ``metrics`` by ``swarm_metrics_directory`` or ``swarm_metrics``,
          and ``unlock_key_escrow`` by ``swarm_escrow``.
        - Nodes need Python 3.9. On Ubuntu 20.04 and Enterprise Linux 8, install a
          newer Python, set ``ansible_python_interpreter``, and run ``prepare``.
        - Nodes need the library ``crc32c`` to back up, verify, restore, repair or
          recover a manager. Run ``prepare`` before the next scheduled backup. Where
          the distribution has no such package, ``prepare`` builds its virtual environment,
          which needs a package index or ``prepare_wheels``.
        - The 89 deprecated variables, such as ``backup_collect_to`` and ``restore_archive``,
          are refused before any change. The error lists each with its replacement,
          and so does ``docs/reference/removed_names.md``. A timer whose inventory
          has one fails, and reports that to its heartbeat. If another role owns such
          a name, add it to ``swarm_unrelated_variables``.
        - The Python of nodes and of the controller needs the standard modules ``ctypes``
          and ``lzma``.
        - The check of service names on overlay networks needs ``dnspython``, which
          ``prepare`` installs. Without it, that check is reported as skipped.
        - The controller needs Python 3.15 and ansible-core 2.22. On an older one,
          a run stops before any change. Install both before you upgrade, and rebuild
          execution environments. If the path of ``ansible-playbook`` changes, run
          ``schedule`` again for each timer.
        - 'The default retention is the last 14, 14 daily, 8 weekly and 12 monthly
          backups, so a busy day no longer erases the history. It applies to ``backup_keep``,
          and to each repository or destination that is a plain path, and takes over
          what the former default stored. Make room for up to 44 backups instead of
          14, or set ``backup_keep: 14`` and ``keep_last: 14``. Explicit rules, and
          dictionaries without rules, are unchanged.'
        - The entry points ``copies`` of ``copy_archive`` and ``delegated`` of ``rotate_unlock_key``
          are gone. Use the roles without ``tasks_from``, and ``rotate_unlock_key_only``
          to select a swarm.
        - 'With a data repository, ``verify_backup`` tests the data, and reads a twelfth
          of the repository. Its host needs Docker and restic. To test archives alone,
          set ``verify_backup_data: false``; to read no part, ``verify_backup_read_parts:
          0``.'
        - '``DOCKER_API_VERSION`` is no longer read. To pin the version of reads,
          set the modules'' option ``api_version``. Changes always use the engine''s
          own version.'
        - '``drain_managers`` and ``remove_node`` refuse to take a node away from
          a service that is scaled to 0, has its data there, and could start elsewhere.
          Add the printed option, which moves the data first.'
        - '``drain_managers``, ``maintain``, ``remove_node``, ``move_data``, ``restore_data``,
          ``bring_back``, ``bootstrap``, ``rejoin_manager``, ``move_manager``, a cold
          ``backup`` and ``health_remedy`` refuse to replace a task that has written
          to an anonymous volume, and ``rebalance`` skips it. Mount a named volume
          there, or add the printed ``SERVICE:PATH`` to ``swarm_disposable_volumes``.'
        - '``health`` fails for a missing, old or incomplete backup, and checks the
          age of archives if ``swarm_copies`` or ``swarm_data_repository`` is set.
          If you back up less often than daily, raise ``health_data_hours``. The finding
          ``bind_mount_not_selected`` is gone.'
        - '``health`` fails, and ``maintain`` does not begin, if a service has exited
          with status 0 and could be a server or a job (``service_purpose_unclear``).
          Add ``quorate.swarm.job: "true"`` to such jobs in your stack files. Job
          modes and the jobs of swarm-cronjob, Ofelia, Cirona, Docker Flow Cron and
          doco-cd need no label.'
        - '``rebalance`` inspects the workers too. Add them to the inventory, and
          to your own play. Without them, or without the option ``anonymous_volumes``
          of ``swarm_rebalance``, a service moves only if the manager''s copy of its
          image rules out an anonymous volume.'
        - '``swarm_data_select`` defaults to ``all``, and ``swarm_data_bind_mounts``
          to true. Run ``backup_data --check`` to see what is added, and make room
          for it. To back up only labelled services, set ``swarm_data_select: []``.'
        - '``swarm_require_readiness`` defaults to true: ``backup_data``, ``verify_backup``
          and ``health`` fail if a service would not return, also for data in an anonymous
          volume. Run ``backup_data``, and close or accept each gap as it says.'
        - '``unlock_key_escrow_tasks`` is refused. Copy its keys into ``swarm_escrow_file``
          or ``swarm_escrow_program`` with ``docs/examples/migrate_escrow_tasks.yml``.
          Rename ``unlock_key_escrow_file`` to ``swarm_escrow_file``. ``unlock_key_escrow_vault_id``
          stays.'
        - backup - with ``swarm_data_repository``, a success does not renew the heartbeat
          in the inventory, which belongs to ``backup_data``. Schedule ``backup_data``.
          To monitor ``backup`` too, give it its own URL with ``-e @FILE``.
        - backup_data - a recovery point is incomplete while a service has left its
          data, or a task has a deleted directory. If you no longer need an old volume,
          remove it, or add it to ``swarm_disposable_volumes``.
        - backup_data - each host has its own restic repository, so the first backup
          uploads all data once more. Run ``prepare``, which says how much room that
          needs. Release 1.5.0 cannot read the new points. Scripts that use restic
          take the ``store`` of a copy from the manifest, and need ``--tag quorate-swarm-point``
          with ``latest``.
        - backup_data - no password is generated any more, because every copy of the
          directory contained it. Set ``swarm_backup_password``, unless each repository
          has its own ``password``. The first backup moves a directory to it, and
          deletes the file ``password``; delete it from your mirrors too. A ``password_file``
          inside the repository is refused; move it.
        - bring_back - fail if a named service does not work, or if nothing was created
          for a stack that lacks its last removed services. Follow the printed command.
        - bring_back - running a former image on data that another image has used
          since needs ``bring_back_allow_older_image=true``, or ``allow_older_image``
          of ``swarm_bring_back``. Add it where you revert such a service on purpose.
        - health - a worker with archives that are not encrypted is the error ``archives_on_worker``.
          To move them off a former manager, run ``remove_node`` with ``remove_node_archives_only=true``.
        - list_backups - a place that cannot be read fails the run, after the rest
          is listed. To accept an incomplete list, set ``list_backups_require_all=false``.
        - repair - a repair that drops committed log entries replaces both join tokens.
          Update stored tokens afterwards.
        - restore - if the inventory lists workers, the nodes of the backup that it
          lacks are removed. Add them to the inventory, or name them in ``restore_keep_nodes``.
        - restore, replay - ``swarm_data_points`` also replaces the data of a surviving
          node, which is set aside. Check the volumes that you have restored this
          way with an earlier release, because they kept their content.
        - restore, replay - ``swarm_data_take_backup`` with ``all``, a stack or a
          service no longer replaces data that may be newer than the backup, as in
          a copied data root. To replace it, give its exact volume or path.
        - restore, swarm_restore - both join tokens are replaced before the manager
          admits a join. Update stored tokens after a restore, or set ``restore_rotate_join_tokens=false``
          (``rotate_join_tokens`` of the module).
        - restore_data - refuse to restore a service into a volume that it no longer
          mounts, and fail after the restore if the named service does not exist.
          To restore only the data, name the volume or the path.
        - schedule - a job for root is refused if its backups would go to root's ``~``
          instead of yours. Set ``schedule_user``, or use an absolute path.
        - schedule - if you run it in a directory with ``ansible.cfg`` above the inventory,
          your job starts there. To keep the inventory's directory, set ``schedule_directory``.
        - schedule - with ``swarm_data_repository``, the default playbook is ``backup_data``,
          unless another schedule stores the data. Run ``schedule`` again for the
          nightly timer, which it replaces. If ``swarm_copies`` has a destination
          away from the controller, it asks for a second timer that runs ``backup``.
          With ``schedule_trial=false``, the run may ask for ``schedule_playbook``.
        - swarm_data_repository - the nodes reach every backend through the controller,
          which needs ``rclone``, and remote forwarding in their sshd. Replace the
          credentials that they have had. To keep direct access, give each host its
          own ``node_environment``.
        - verify_backup - ``verify_backup_host`` refuses a worker. Remove it from
          your schedules and jobs, so that each node verifies its own data. A worker
          that has verified a backup has seen the archive and the unlock key; run
          ``renew_trust``, and change the secrets.
      bugfixes:
        - An unreachable restic destination is named within two minutes, and an invalid
          option is reported to the heartbeat.
        - Errors are quoted whole, with credentials masked. Printed commands use the
          current inventory, and can be pasted if a name has a blank.
        - Malformed or oversized labels, records and manifests give an error with
          its cause. Key files and escrows are also read with a byte order mark or
          in UTF-16.
        - Modules accept the TLS certificates of Docker's guide on Python 3.13 and
          later, and a malformed login in ``~/.docker/config.json``.
        - Updating a service with an old API version no longer removes the settings
          which that version lacks.
        - With a stdout callback such as ``ansible.posix.json``, plans, progress and
          verdicts go to stderr.
        - With ansible-core 2.22, a destination in ``swarm_copies`` on another host
          was written on the controller if it followed one there. Check that each
          host has its archives, and delete the stray directory.
        - backup_data - refuse new data that cannot fit before anything is paused,
          and do not fail if a service is removed meanwhile.
        - bootstrap - promote no worker in place of a manager that ``--limit`` leaves
          out.
        - bring_back - never start a second writer on a volume or bind mount. ``bring_back_stop``
          stops the service that is in the way.
        - drain_managers, rebalance - move no task to a manager that is drained next,
          and restart no service for a move that cannot succeed.
        - report - write to ``report_host`` as root, and refuse to run without ``report_directory``.
        - restore - a rerun starts the services that an interrupted run has stopped,
          and the plan names any archive that is newer than the recovery point.
        - restore, recover_quorum, repair - a lost manager that the inventory knows
          by its DNS name no longer counts twice.
        - restore, replay, restore_data - loaded images survive a power cut, and ``service/NAME``
          finds the volumes of a renamed service.
      major_changes:
        - backup, backup_data, verify_backup - report a failure, and the next success,
          to the Apprise URLs in ``swarm_notify_urls``.
        - backup_data - add the recipes ``mysql`` and ``mongodb``. Commands from the
          former examples keep working, but their MongoDB dump is no copy of one moment,
          so replace it.
        - backup_data - the service settings ``before`` and ``after`` name commands
          that run in a task around the copy of its data.
        - bring_back - ``bring_back_at`` returns services or stacks to their state
          at a time, with their secrets, configs and lost data. ``health`` and ``history``
          print the command.
        - schedule - one run installs a nightly backup and a weekly verification,
          runs both once, and sends a test alert.
      minor_changes:
        - '``recover_quorum``, ``restore`` and ``repair`` no longer wait 10 to 20
          seconds for an election, if the raft store has a snapshot. ``move_manager``
          no longer waits a minute for the quorum.'
        - backup, backup_data, verify_backup - report failures to ``swarm_heartbeat_failure_url``,
          if it is set.
        - backup, prepare - move archives and repositories from ``swarm_backup_former_passwords``
          to the current password.
        - health - report hung engines, unusable addresses, dead task processes, removed
          secrets and configs, and services that have left their data, as errors.
        - restore, restore_data - a node with its own access to an object store downloads
          up to twelve small volumes at once.
        - swarm_accepted_findings - ``recovery_gap:SERVICE:NAME`` accepts one gap
          of one service.
        - swarm_history, swarm_info, swarm_recovery_point, swarm_restore, swarm_unlock_key
          - new options and return values, marked as added in 2.0.0. The recovery
          modules return ``staying``.
      release_summary: Backups protect by default, and a run that leaves a service
        unprotected fails. The controller needs Python 3.15, and the deprecated names
        are gone. Read the porting guide before you upgrade.
      removed_features:
        - The 37 deprecated filters. The error of each names its replacement.
        - The modules ``swarm_restic_archive``, ``swarm_restic_fetch`` and ``swarm_unlock_key_escrow``.
          Use ``swarm_archive_copy``, ``swarm_archive_fetch`` and ``swarm_escrow``.
        - swarm_rebalance - the option ``all``. Give ``*`` in ``services``.
        - swarm_restore - the options ``lend_address``, ``interface`` and ``prefix``,
          and the return value ``lent``. Use ``move_address``.
        - swarm_unlock_key - the option ``known_keys``. Use ``unlock_keys``.
      security_fixes:
        - A copy of a directory in ``swarm_copies`` no longer reveals the secrets
          of the swarm.
        - A killed run leaves no password or key on a node. Modules are pipelined
          unless sudo needs a terminal or logs its input, and otherwise delete their
          own file. Run ``prepare`` to delete what earlier releases have left.
        - backup_data - a node can no longer read or delete the backups of other hosts.
        - remove_node - move the archives of a removed manager to another manager,
          and record the removal in the swarm, so that the host cannot read the backups
          of its successor.
        - renew_trust - the raft key of each manager is replaced too. Before, an old
          archive and its unlock key decrypted later archives. Repeat a rotation that
          followed a leak, with ``renew_trust_older_than=0``.
        - restore - a restore made revoked join tokens and removed nodes valid again.
          If you have restored a swarm after revoking either, check ``docker node
          ls``, and run ``renew_trust``.
        - verify_backup - each node verifies its own data, and only a manager gets
          the archive and the unlock key. One run covers several swarms with different
          repositories.
    fragments:
      - archives.yml
      - backup-data-wording.yml
      - bring-back-at.yml
      - hosts.yml
      - last_good_state.yml
      - left-data.yml
      - libraries.yml
      - porting-guide.yml
      - quoted-backup-directory.yml
      - report-become.yml
      - revoked-stays-revoked.yml
      - setup-and-alerts.yml
      - short-manual.yml
      - silent-hosts.yml
      - speed.yml
      - staying_tasks.yml
      - stores.yml
      - typed-messages.yml
      - whole-engine-errors.yml
    release_date: '2027-01-08'
