---
argument_specs:
  main:
    short_description: Recover a lost quorum
    description:
      - Starts stopped managers and unlocks locked ones. If the quorum does not return, it verifies that all other
        managers are stopped or declared lost, and forces a new cluster on the survivor with the most recent raft log.
        Then it rejoins the managers and workers of the inventory.
      - Run it on all managers and workers of one swarm in one play.
      - Without O(recover_quorum_confirmed=true), it only prints the plan. A second run only completes the remaining
        steps.
    options:
      recover_quorum_lost_managers:
        description:
          - Managers that are permanently lost, and powered off or wiped.
          - Name them as inventory hosts, addresses or node IDs. If a manager's address in the swarm is neither its
            C(ansible_host) nor its C(swarm_advertise_address), give that address too.
          - Managers that still run, for example behind a network partition, form a second swarm, and the changes of one
            swarm will be lost.
        type: list
        elements: str
        default: []
      recover_quorum_confirmed:
        description: Confirm the recovery. Nothing is changed without confirmation.
        type: bool
        default: false
      recover_quorum_force:
        description:
          - Force a new cluster if the quorum does not return.
          - With V(false), the run starts and unlocks managers, and brings the other nodes back if that restores the
            quorum. Otherwise it prints the plan of the new cluster and fails.
        type: bool
        default: true
      recover_quorum_move_address:
        description:
          - Recover on a survivor whose host no longer has its raft address. The manager gets the host's
            C(swarm_advertise_address), or else its only address, and keeps its node ID.
          - Other survivors then rejoin, and the engine of each worker restarts once, to learn the new address.
        type: bool
        default: false
      recover_quorum_join:
        description:
          - Join the other hosts of the inventory.
          - With V(false), only running nodes reconnect. The report names the missing hosts, and the services that stay
            parked until C(bring_nodes_back) joins them.
        type: bool
        default: true
      recover_quorum_worker_timeout:
        description:
          - Seconds to wait for workers to reconnect before they are rejoined. C(swarm_wait_timeout), if set,
            replaces the default of 90.
        type: int
        default: 90
      recover_quorum_bring_back:
        description:
          - First start stopped managers and unlock locked ones.
          - With V(false), a stopped manager counts as down. After a forced new cluster it joins with fresh state,
            unless O(recover_quorum_join=false).
        type: bool
        default: true
      recover_quorum_settle_timeout:
        description:
          - Seconds to wait for a quorum before it counts as lost. An election takes up to 30 seconds.
        type: int
        default: 60
      recover_quorum_return_timeout:
        description:
          - Seconds to wait for surviving managers to reconnect before they are rejoined.
        type: int
        default: 120
