---
argument_specs:
  main:
    short_description: Settings shared by all operations
    description:
      - Set these variables once, in the inventory. All other roles of this collection read them.
      - The role does nothing by itself.
    options:
      swarm_managers_group:
        description:
          - Inventory group of the managers of all swarms.
          - The playbooks take it from C(-e) or the C(vars) of C(import_playbook). They look for it in the inventory
            only if the default group has no hosts.
        type: str
        default: swarm_managers
      swarm_workers_group:
        description: Inventory group of the workers. It is looked up like O(swarm_managers_group).
        type: str
        default: swarm_workers
      swarm_engine_service:
        description: Name of the Docker service on the hosts.
        type: str
        default: docker
      swarm_state_directory:
        description:
          - The directory C(swarm) in the data root of a host's engine. Set it for a host only if a message asks for it.
          - By default it is taken from the engine or, while that is stopped, from its configuration.
        type: str
        default: ""
        version_added: 1.2.0
      swarm_zone_label:
        description:
          - Node label that holds the zone. P(quorate.swarm.bootstrap#role) sets it to each host's C(swarm_zone). If
            managers have the label, their distribution over zones is checked.
        type: str
        default: zone
      swarm_expect:
        description:
          - Custom JMESPath checks for P(quorate.swarm.health#role) and P(quorate.swarm.restore#role). A restore waits
            up to C(swarm_wait_timeout), by default two minutes, for them to pass.
          - Each has C(query), a JMESPath expression on the result of M(quorate.swarm.swarm_info); either C(is), the
            required value, or C(at_least), a minimum; and a C(message) to show on failure.
          - Needs C(jmespath) on the controller.
        type: list
        elements: dict
        default: []
      swarm_interface:
        description:
          - Interface that temporarily gets a renumbered manager's old address. The old addresses are needed to regain
            the quorum when several managers were renumbered. Defaults to the interface whose subnet contains the
            address. If there is none, add a prefix length, as in V(eth0/32).
        type: str
        default: ""
      swarm_wait_timeout:
        description:
          - Seconds to wait for each step, by default 30 to 300. The default depends on the step, such as an engine
            start or a join.
        type: int
      swarm_dead_man_timeout:
        description:
          - Seconds that an engine may take to stop or start before a rollback, by default 300. The host aborts the
            operation and rolls back by itself.
          - Set V(0) on hosts without systemd. A killed run is then not rolled back.
        type: int
      swarm_backup_directory:
        description: Directory for archives on the managers, created with mode V(0700).
        type: path
        default: /var/backups/quorate-swarm
      swarm_archive:
        description:
          - The archive to read, as a path, a file name or V(latest). Set it with C(-e) for a single run of C(restore),
            C(replay), C(bring_back), C(history) or C(verify_backup).
          - A file name and V(latest) are looked up in C(swarm_archive_restic) if it is set, and otherwise in
            O(swarm_backup_directory). If that place lacks it, C(swarm_copies) is searched, except by C(verify_backup).
          - V(latest) is the newest archive of the target swarm. If that swarm is unknown and there are archives of
            several swarms, the run refuses and lists them.
        type: str
        default: ""
      swarm_archive_cluster_id:
        description: Cluster ID of the swarm that V(latest) refers to. It appears in the archive names.
        type: str
        default: ""
      swarm_archive_on:
        description:
          - Inventory host that stores the archives or runs restic, usually the controller. V(localhost) is the
            controller. An empty string is the host that needs the archive, such as the restore host.
          - Defaults to the controller, or to the verifying host for C(verify_backup). Only the controller can open a
            C(swarm_archive_restic) without a password of its own.
        type: str
      swarm_escrow_file:
        description:
          - Ansible Vault file on the controller that stores the unlock keys. It is encrypted with one of the run's
            vault secrets, and created when the first key is stored.
        type: path
        default: ""
      unlock_key_escrow_vault_id:
        description:
          - ID of the vault secret that encrypts O(swarm_escrow_file).
          - Defaults to the file's current vault ID, then to the default of C(ansible-vault).
        type: str
        default: ""
      swarm_escrow_program:
        description: Program on the controller that stores the unlock keys, instead of O(swarm_escrow_file).
        type: path
        default: ""
      swarm_unlock_keys:
        description:
          - Unlock keys that are not in the escrow, newest first. Used by every operation that unlocks a manager or
            reads an autolocked swarm's archive. The first matching key is used, so the list can cover several swarms.
          - Keep the keys in a vault. Output shows only their fingerprints.
        type: list
        elements: str
        no_log: true
        default: []
      swarm_disposable_volumes:
        description:
          - Volumes and bind mounts whose content may be lost, such as caches. Their tasks may move to other nodes.
          - Each is a volume name or a host path, optionally after C(SERVICE:). V(*) matches any text, and a path
            includes everything below it.
        type: list
        elements: str
        default: []
      swarm_rerun_jobs:
        description:
          - Names of finished or running jobs that C(restore_data) and C(move_data) may stop and run again. Other
            finished jobs do not run again. Set it with C(-e) for a single run.
        type: list
        elements: str
        default: []
        version_added: 1.2.0
      swarm_shared_volumes:
        description:
          - Volumes and bind mounts that have the same content on every node. Write them like
            O(swarm_disposable_volumes). Needed only for shared storage that is not recognised.
        type: list
        elements: str
        default: []
      swarm_allow_empty_volumes:
        description:
          - Continue even if a task may start on an empty volume. That happens when a task with local data cannot be
            kept on its node. Set it with C(-e) for a single run.
        type: bool
        default: false
      swarm_accepted_findings:
        description:
          - IDs of P(quorate.swarm.health#role) findings to suppress. Examples are V(even_managers), and an engine
            defect that your distribution has patched. They are not reported, and do not block
            P(quorate.swarm.maintain#role).
          - V(ID:NAME) accepts a finding for one service or node only, as in V(service_below_replicas:trial) or
            V(node_down:spare). The name may have wildcards.
          - V(empty_backup:SERVICE) accepts that P(quorate.swarm.backup_data#role) stores no file of a running service.
          - V(address_dynamic) also lets P(quorate.swarm.bootstrap#role) accept managers with DHCP addresses. Use it
            only with permanent reservations.
          - V(two_swarms), V(views_differ) and V(node_id_twice) cannot be suppressed, because they put the identity of
            the swarm in doubt.
        type: list
        elements: str
        default: []
      swarm_prune_all_series:
        description:
          - Apply this run's retention also to backups that were stored under other rules. That covers archives and
            recovery points. Set it with C(-e) for one run, after you have changed the rules.
        type: bool
        default: false
      swarm_metrics_directory:
        description: Directory of node_exporter's textfile collector, or empty for no metrics.
        type: path
        default: ""
      swarm_metrics_host:
        description:
          - Inventory host to which metrics are written. On the controller, they are written as the user who runs
            Ansible.
        type: str
        default: localhost
      swarm_persistent_paths:
        description:
          - Directories of the controller that outlive a job in an execution environment. Such a job refuses to write
            archives, recovery points or an escrow to any other directory, because its own disk is deleted.
        type: list
        elements: str
        default: []
        version_added: 1.1.0
      swarm_unrelated_variables:
        description: >-
          Your own variables, which are not reported as misspelt, refused as removed names, or read as options from a
          wrapper role's defaults.
        type: list
        elements: str
        default: []
  copy:
    short_description: Copy an archive to all destinations
    description:
      - The roles P(quorate.swarm.backup#role) and P(quorate.swarm.copy_archive#role) include it.
    options:
      swarm_copies:
        description:
          - Destinations for each new archive. A path is a directory on the controller with the default
            retention.
          - Any other destination is a dictionary with C(host) and the destination and retention options of
            M(quorate.swarm.swarm_archive_copy). An archive in a C(directory) is encrypted with
            C(swarm_backup_password), or for its C(recipients), unless C(encrypt) is false. A restic repository without
            a password uses that one too.
        type: list
        elements: raw
        default: []
  fetch:
    short_description: Fetch an archive to this host
    description:
      - The roles P(quorate.swarm.restore#role) and P(quorate.swarm.verify_backup#role) include it.
    options:
      swarm_archive_restic:
        description: The restic repository to read the archive from, in the format of a C(swarm_copies) entry.
        type: dict
        default: {}
      swarm_archive_age_identity:
        description: File on the controller with the age identity or SSH key that decrypts archives for C(recipients).
        type: path
        default: ""
  repository:
    short_description: The repository of data backups
    description:
      - These variables may be in a vault, so they are read only by the steps that open the repository.
      - This entry point only documents the variables, and cannot be called.
    options:
      swarm_backup_password:
        description:
          - The password that encrypts every backup that leaves a manager. Keep it in a vault, and a copy outside the
            controller, because nothing can be restored without it. No node gets it.
          - A repository's own C(password), or a destination's C(recipients), counts instead.
        type: raw
        no_log: true
        default: ""
        version_added: 2.0.0
      swarm_backup_former_passwords:
        description:
          - Earlier passwords. They open what the current password does not, and a backup moves its repositories from
            them to the current one.
        type: list
        elements: raw
        no_log: true
        default: []
        version_added: 2.0.0
      swarm_data_repository:
        description:
          - Where recovery points are stored, as a dictionary or as a path with the default retention.
            A path is a directory on the controller. The nodes reach it, like any backend, through the controller.
          - A dictionary has one of C(directory), C(repository) and C(repository_file). Its other keys are its own
            C(password) or C(password_file), C(environment), C(initialize), C(timeout), C(stall_timeout) and retention
            rules such as C(keep_daily). Without a rule, all points are kept. Files are read on the controller.
          - C(node_repository) and C(node_environment) give each node its own access to a backend.
            C(limit_upload) and C(limit_download) limit each transfer, in KiB/s.
        type: raw
        default: ""
      swarm_data_copies:
        description:
          - Secondary repositories, to which the controller copies each recovery point. Write each like
            O(swarm_data_repository), with its own retention rules, and optionally a C(name).
        type: list
        elements: raw
        default: []
        version_added: 1.1.0
      swarm_data_allow_new_repository:
        description:
          - Let a backup create a main or secondary repository at a place where the swarm had one that has vanished.
            Set it with C(-e) for a single run, once you know that no disk is merely unmounted.
        type: bool
        default: false
        version_added: 1.3.0
      swarm_data_use_copy:
        description:
          - Name or number of the entry of C(swarm_data_copies) to use in place of the main repository. Numbers count
            from 1. Set it with C(-e) for a single run. Backups ignore it.
        type: str
        default: ""
        version_added: 1.1.0
      swarm_secrets_kept_in:
        description:
          - Where you keep the secrets outside the controller, as text for the recovery sheet. A dictionary has a text
            for each name on the sheet, and C(default) for the others.
        type: raw
        default: ""
        version_added: 1.1.0
  heartbeat:
    short_description: Heartbeat and notifications of backups
    description:
      - This entry point only documents the variables, and cannot be called.
    options:
      swarm_heartbeat_url:
        description:
          - URL that the controller requests after each backup and verification. Keep it in a vault.
        type: str
        no_log: true
        default: ""
        version_added: 1.1.0
      swarm_heartbeat_failure_url:
        description:
          - URL that gets the failures instead, unchanged. Use it for a monitor that understands neither C(URL/fail) nor
            C(status=down). Keep it in a vault.
        type: str
        no_log: true
        default: ""
        version_added: 2.0.0
      swarm_notify_urls:
        description:
          - Apprise URLs that get a message when a backup or verification fails, and when it next succeeds.
            They are secrets.
        type: list
        elements: str
        no_log: true
        default: []
        version_added: 2.0.0
  data:
    short_description: Settings of data backups
    description:
      - The roles P(quorate.swarm.backup_data#role) and P(quorate.swarm.restore_data#role) read them, and so do
        P(quorate.swarm.restore#role), P(quorate.swarm.replay#role), P(quorate.swarm.verify_backup#role) and
        P(quorate.swarm.health#role).
      - This entry point only documents the variables, and cannot be called.
    options:
      swarm_data_select:
        description:
          - Data to back up. Services with the label C(quorate.swarm.backup) are added, and V([]) selects only those.
          - Each entry is V(all) for all local volumes and bind mounts, C(stack/NAME), C(service/NAME), C(volume/NAME)
            or the host path of a bind mount. V(*) matches any text.
          - A path without any bind mount in it, or one that ends in C(/.), is backed up from every node that has it.
          - Network storage, such as an NFS volume, is selected only by its exact name or path.
        type: list
        elements: str
        default: [all]
      swarm_require_readiness:
        description:
          - Fail P(quorate.swarm.backup_data#role), P(quorate.swarm.verify_backup#role) and P(quorate.swarm.health#role)
            if a working service would not return with its newest data after the loss of all hosts. With V(false), such
            a gap is a warning. The backup is stored in either case.
          - V(recovery_gap:NAME) in C(swarm_accepted_findings) accepts the gaps of a service, a volume or a path, and
            V(recovery_gap:SERVICE:NAME) accepts one gap of one service.
        type: bool
        default: true
        version_added: 1.3.0
      swarm_data_bind_mounts:
        description: Back up the writable bind mounts of the selected services, and read-only ones of up to 10 MB.
        type: bool
        default: true
      swarm_data_exclude:
        description:
          - Paths to leave out of data backups, in addition to those of the label C(quorate.swarm.backup.exclude).
          - Each entry is a pattern for all data such as V(*.tmp), a pattern for some volumes such as
            V(shop_data:/cache), or a host path inside a bind mount.
        type: list
        elements: str
        default: []
        version_added: 1.1.0
      swarm_data_images:
        description: The services whose images are saved too, as V(all), C(stack/NAME) or C(service/NAME).
        type: list
        elements: str
        default: []
      swarm_data_services:
        description:
          - Backup settings by service name, which override that service's labels C(quorate.swarm.backup.*). A service
            that is listed here is backed up.
          - The keys are C(method) (V(pause), V(dump) or V(live)), the commands C(dump), C(restore) and C(check),
            C(dumped), C(exclude), C(recipe) and C(image).
        type: dict
        default: {}
      swarm_data_from:
        description:
          - Which node's copy of a volume or path to restore, such as V(dbdata=worker1). Use it if the recovery point
            has that volume from several nodes. The default is the copy of the task's current volume. Set it with C(-e)
            for a single run.
        type: dict
        default: {}
      swarm_data_take_backup:
        description:
          - The data for which C(restore) and C(replay) take the backup if a host has other content in its place. That
            content is set aside. Entries are V(all), services, stacks, volumes or paths. Data that has provably
            survived always stays; if an entry is exactly its volume or path, the run fails and prints the
            C(restore_data) command that replaces it. Content that may be newer than the backup gives way only to its
            exact volume or path. Set it with C(-e) for a single run.
        type: list
        elements: str
        default: []
        version_added: 1.4.0
      swarm_data_keep_content:
        description:
          - Like O(swarm_data_take_backup), for the data whose other content stays instead of the backup.
        type: list
        elements: str
        default: []
        version_added: 1.4.0
      swarm_data_points:
        description:
          - Restore some of the data from another recovery point, such as V(service/db=20260131T020304Z). Keys are
            services, stacks, volumes or paths. These copies are restored even if they are suspect, with those that were
            paused or dumped together with them. What a surviving node has in their place is set aside. Set it with
            C(-e) for a single run.
        type: dict
        default: {}
        version_added: 1.2.0
      swarm_recovery_point:
        description:
          - The recovery point to read, as V(latest), a time or an ID. Set it with C(-e) for a single run. With it,
            C(restore) and C(replay) bring the data back too, and use the archive of the point.
          - V(latest) takes the newest good copy of each task's data and the newest good archive, also from incomplete
            points. A time such as V(2d ago) does the same among the points made by then. An ID such as
            V(20260131T020304Z) takes exactly that point.
        type: raw
        default: ""
