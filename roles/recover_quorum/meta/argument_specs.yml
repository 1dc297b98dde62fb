---
argument_specs:
  main:
    short_description: Recover a swarm that has lost its quorum, and bring its managers back
    description:
      - First starts and unlocks the managers that only need that. If there is no quorum then, it makes the most
        advanced of the surviving managers the only one, after every other manager was proven stopped or was named as
        lost, and brings the managers and workers of the inventory back.
      - Run it on all managers and workers of one swarm in one play.
      - Does not force a new cluster until O(recover_quorum_confirmed=true), but says what it would do. A second run
        does only what is still missing.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      recover_quorum_dead_man_timeout:
        description: Deprecated. Use C(swarm_dead_man_timeout) instead.
        type: raw
      recover_quorum_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      recover_quorum_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      recover_quorum_unlock_key:
        description: Deprecated. Use C(swarm_unlock_keys) instead.
        type: raw
        no_log: true
      recover_quorum_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      recover_quorum_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      # End of the deprecated names
      recover_quorum_lost_managers:
        description:
          - Managers that cannot be reached and are lost for good.
          - Name them as inventory hosts, host names, addresses or node IDs.
          - Be sure that they are switched off, or wiped. Those that live on, behind a cut network for instance, are a
            second swarm beside the recovered one, and the changes of one of both are lost.
        type: list
        elements: str
        default: []
      recover_quorum_confirmed:
        description: Say yes to a forced new cluster. Without it the run only starts and unlocks managers.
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
          - Seconds to wait for workers to reconnect before they are made to join again. C(swarm_wait_timeout), if set,
            replaces the default of 90.
        type: int
        default: 90
      recover_quorum_bring_back:
        description:
          - First start the managers that are stopped, and unlock those that are locked.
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
          - Seconds to wait for surviving managers to reconnect before they are made to join again.
        type: int
        default: 120
