---
argument_specs:
  main:
    short_description: Restore a lost swarm with its data
    description:
      - Verifies that all other managers are stopped or declared lost, restores the archived manager on one host, and
        rejoins the managers and workers of the inventory.
      - Run it on all managers and workers in one play, and name the archive in C(swarm_archive). With
        C(swarm_recovery_point) instead, volumes and images are restored too, each before the tasks that use it start.
        Without either, an unconfirmed run plans the newest backup, and prints the command that restores it.
      - Without O(restore_confirmed=true), it only runs the checks and prints the plan. A second run only completes the
        remaining steps.
    options:
      restore_host:
        description:
          - The host that becomes the first manager. By default it is the only host of the play, or the one that
            replaces the archived manager.
        type: str
        default: ""
      restore_nodes:
        description:
          - Maps lost nodes to the hosts that replace them, such as V(worker1=new1,worker2=new2). A host gets the data,
            the labels and the placement constraints of its node. The host V(none) leaves the data of a node out.
          - Other nodes are matched by host name or inventory name.
        type: dict
        default: {}
      restore_at:
        description:
          - Restore to a time, a raft log index or V(before KIND/NAME), earlier than the backup. A time needs its zone,
            as in V(2026-01-31 03:03 +01:00). V(before secret/db-password) stands for the state just before that object
            was removed.
          - The run prints the point that it reaches. An object whose removal may have come before or after the time is
            kept, and reported as ambiguous.
          - An archive reaches back to its oldest raft snapshot. An earlier point is refused, with the available range.
        type: str
        default: ""
      restore_rotate_unlock_key:
        description:
          - Rotate the unlock key at the end, if there is an escrow. Docker advises that for an autolocked swarm. For
            the escrow, see P(quorate.swarm.swarm#role).
        type: bool
        default: true
      restore_rotate_join_tokens:
        description:
          - Replace both join tokens before the manager admits a join. With V(false), the archived tokens are valid,
            even if they have been revoked since.
        type: bool
        default: true
      restore_keep_nodes:
        description:
          - Nodes of the backup that stay although the inventory lacks them, or V(all).
          - Name them by host name, address or node ID. If the inventory lists workers, the other such nodes are
            removed.
        type: list
        elements: str
        default: []
      restore_confirmed:
        description: Confirm the restore. Without it everything is verified and nothing is changed.
        type: bool
        default: false
      restore_lost_managers:
        description:
          - Managers that are permanently lost, and powered off or wiped. They may stay in the inventory without failing
            the run.
          - Name them as inventory hosts, host names, addresses or node IDs.
          - A listed manager that returns causes a split brain.
        type: list
        elements: str
        default: []
      restore_replace_state:
        description:
          - Allow replacing the host's swarm state, which takes the host out of its current swarm. The old state is
            quarantined. This option is also needed to replace the result of an earlier restore.
        type: bool
        default: false
      restore_allow_other_cluster:
        description: Allow O(restore_replace_state) on a host whose state belongs to a different swarm.
        type: bool
        default: false
      restore_allow_missing_manifest:
        description:
          - Allow a hand-made archive, which has no manifest. It may be a tar file, a zip file or a copied directory.
        type: bool
        default: false
      restore_allow_engine_downgrade:
        description: Allow an engine that is older than the one that made the archive.
        type: bool
        default: false
      restore_move_address:
        description:
          - Restore on a host without the archived manager's address. The host may be in any subnet. The manager gets
            the host's C(swarm_advertise_address), or else its only address, and keeps its node ID.
          - The engine of each surviving worker restarts once, to learn the new address.
        type: bool
        default: false
      restore_first:
        description:
          - Services whose data is restored before other large data, as comma-separated C(service/NAME) or
            C(stack/NAME). By default, each host begins with its smallest service.
        type: list
        elements: str
        default: []
      restore_join:
        description:
          - Join the other hosts of the inventory.
          - With V(false), only running nodes reconnect. The report names the missing hosts, and the services that stay
            parked until C(bring_nodes_back) joins them.
        type: bool
        default: true
      restore_worker_timeout:
        description:
          - Seconds to wait for workers to reconnect before they are rejoined. C(swarm_wait_timeout), if set,
            replaces the default of 90.
        type: int
        default: 90
      restore_reissue_certificate:
        description:
          - Whether an expired node certificate in the archive is reissued. V(auto) issues a new one, and V(never)
            refuses the restore.
        type: str
        choices: [auto, never]
        default: auto
