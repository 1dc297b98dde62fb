---
argument_specs:
  main:
    short_description: Check the quorum, nodes and services
    description:
      - Queries all hosts of the play and reports the findings for each swarm, each with a severity and a remedy. Fails
        according to O(health_fail_on).
      - Sets the variable C(health_result), and the statistic C(quorate_health) for workflows.
      - Changes nothing unless O(health_remedy) is set.
    options:
      health_fault_tolerance:
        description:
          - Number of further manager failures that each swarm must be able to survive. If unset it is V(1), or V(0)
            where both the swarm and the inventory have only one manager.
        type: int
      health_managers_drained:
        description: Warn about managers that are not drained.
        type: bool
        default: false
      health_certificate_days:
        description:
          - Days for which node certificates must remain valid. Short-lived certificates are reported only when their
            renewal is overdue.
        type: float
        default: 14
      health_root_ca_days:
        description: Days for which the root CA certificate must remain valid.
        type: float
        default: 90
      health_trust_days:
        description:
          - Maximum age in days of the root CA and unlock key, or V(0) for no limit. The join tokens count as being as
            old as the root CA. The age of the unlock key counts from when it was added to the escrow.
        type: float
        default: 0
      health_free_space:
        description: Minimum free space in bytes on the file system of the state directory.
        type: int
        default: 1073741824
      health_snapshot_size:
        description: Maximum size of a raft snapshot in bytes. A joining manager receives the whole snapshot.
        type: int
        default: 268435456
      health_clock_skew:
        description:
          - Maximum difference between clocks in seconds, or V(0) for no limit. The controller's clock is compared too.
        type: float
        default: 10
      health_backup_level:
        description: How archives are checked. V(manifest) reads the manifest, V(files) verifies every file.
        type: str
        choices: [manifest, files]
        default: manifest
      health_backup_hours:
        description:
          - Maximum age in hours of each swarm's newest valid archive, or V(0) to skip the backup checks. The archives
            inside recovery points count too.
          - If unset, it is O(health_data_hours) for a swarm with C(swarm_copies) or C(swarm_data_repository), else
            V(0).
        type: float
      health_data_hours:
        description:
          - Maximum age in hours of each selected volume's last backup, or V(0) for no limit. Data backups are checked
            only if C(swarm_data_repository) is set. New data has that long to get its first backup.
        type: float
        default: 26
      health_archives_on:
        description:
          - Host that stores the archives, by default the managers. That host must have the archives of all swarms in
            C(swarm_backup_directory). V(localhost) is the controller.
        type: str
        default: ""
      health_fail_on:
        description: Lowest severity that fails the run.
        type: str
        choices: [error, warning, never]
        default: error
      health_settle_timeout:
        description: Seconds to wait for the managers to agree, as after an election. With 0 they are queried once.
        type: int
        default: 60
      health_ask_timeout:
        description: Seconds after which a host that does not answer counts as unreachable. This keeps a frozen host
          from blocking the run.
        type: int
        default: 60
      health_remedy:
        description:
          - How to repair unreachable managers while the swarm has a quorum. They are repaired one at a time. V(restart)
            restarts the engine. V(reboot) reboots the host. V(replace) removes the manager, and promotes a ready
            worker.
          - V(restart) also repairs a reachable manager that the swarm lists as down.
          - The checks run again afterwards, and the remaining findings decide whether the run fails.
        type: str
        choices: [none, restart, reboot, replace]
        default: none
      health_restart_hosts:
        description:
          - Further hosts whose engines O(health_remedy=restart) restarts, one at a time.
          - The findings about overlay networks print this option. Tasks with local data wait for their node.
        type: list
        elements: str
        default: []
      health_confirmed:
        description: Confirm O(health_remedy). Without confirmation the run prints the plan and fails.
        type: bool
        default: false
      health_reboot_command:
        description:
          - Command on the controller that power-cycles a host for O(health_remedy=reboot). An example is a call of
            C(ipmitool). Can be set per host. Required for a frozen host. By default Ansible reboots the host.
        type: str
        default: ""
