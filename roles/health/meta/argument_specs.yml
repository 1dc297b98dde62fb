---
argument_specs:
  main:
    short_description: Judge the health of every swarm of the inventory
    description:
      - Asks all hosts of the play, makes one verdict a swarm with everything that is wrong, how bad it is and what to
        do, and fails by severity.
      - Sets the variable C(health_result), and the statistic C(quorate_health) for workflows.
      - Changes nothing, unless O(health_remedy) says so.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      health_backup_directory:
        description: Deprecated. Use C(swarm_backup_directory) instead.
        type: raw
      health_backups_on:
        description: Deprecated. Use C(health_archives_on) instead.
        type: raw
      health_expect:
        description: Deprecated. Use C(swarm_expect) instead.
        type: raw
      health_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      health_metrics_directory:
        description: Deprecated. Use C(swarm_metrics_directory) instead.
        type: raw
      health_metrics_host:
        description: Deprecated. Use C(swarm_metrics_host) instead.
        type: raw
      health_remedy_confirmed:
        description: Deprecated. Use C(health_confirmed) instead.
        type: raw
      health_remedy_reboot_command:
        description: Deprecated. Use C(health_reboot_command) instead.
        type: raw
      health_remedy_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      health_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      health_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      health_zone_label:
        description: Deprecated. Use C(swarm_zone_label) instead.
        type: raw
      # End of the deprecated names
      health_fault_tolerance:
        description: How many managers of each swarm must be able to fail now.
        type: int
        default: 1
      health_managers_drained:
        description: Whether managers should run no tasks.
        type: bool
        default: false
      health_certificate_days:
        description:
          - Days that the certificates of the nodes must be valid for. Where they live for a few days only, it is enough
            that they are renewed in time.
        type: float
        default: 14
      health_root_ca_days:
        description: Days for which the root CA certificate must remain valid.
        type: float
        default: 90
      health_trust_days:
        description:
          - Days that the root CA, and with it the join tokens, and the unlock key may be old. 0 for no limit. The age
            of the unlock key is the time for which the escrow has had it.
        type: float
        default: 0
      health_free_space:
        description: Bytes that must be free where the state directory is.
        type: int
        default: 1073741824
      health_snapshot_size:
        description: Maximum size of a raft snapshot in bytes. A joining manager receives the whole snapshot.
        type: int
        default: 268435456
      health_backup_level:
        description: How archives are checked. V(manifest) reads the manifest, V(files) verifies every file.
        type: str
        choices: [manifest, files]
        default: manifest
      health_backup_hours:
        description: Hours that the newest good archive of each swarm may be old. 0 for no limit.
        type: float
        default: 0
      health_archives_on:
        description:
          - The inventory host that has the archives of all swarms in C(swarm_backup_directory); V(localhost) is the
            controller. By default the managers.
        type: str
        default: ""
      health_fail_on:
        description: The least severity for which the run fails.
        type: str
        choices: [error, warning, never]
        default: error
      health_settle_timeout:
        description: Seconds to wait for managers that disagree, as during an election. With 0 they are asked once.
        type: int
        default: 60
      health_ask_timeout:
        description: Seconds after which a host that does not answer, such as a frozen one, counts as unreachable.
        type: int
        default: 60
      health_remedy:
        description:
          - What to do about managers that their swarm does not reach, one after the other, in swarms with a quorum.
            V(restart) restarts the engine, V(reboot) the host, and V(replace) promotes a ready worker, and demotes
            and removes the manager.
          - V(restart) also heals a reachable manager that the swarm lists as down.
          - The run judges again afterwards, and fails by what is still wrong then.
        type: str
        choices: [none, restart, reboot, replace]
        default: none
      health_confirmed:
        description: Allow what O(health_remedy) does. Without it the run says what would be done, and fails.
        type: bool
        default: false
      health_reboot_command:
        description:
          - A command for the controller that switches the host off and on, such as one of C(ipmitool), for
            O(health_remedy=reboot). A variable of that host, if it has one. Needed for a host that is frozen; by
            default the host is told to reboot.
        type: str
        default: ""
