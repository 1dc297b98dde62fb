---
argument_specs:
  main:
    short_description: Change a manager's address
    description:
      - A manager keeps the raft address with which it joined. If its host no longer has that address, this role rejoins
        it at a current one through another manager.
      - The only manager of a swarm needs no second host. Its address is rewritten in its raft store, it keeps its node
        ID, and its workers are pointed at the new address.
      - Run it on all managers and workers in one play. A second run changes nothing, or resumes an interrupted move.
    options:
      move_manager_hosts:
        description:
          - Hosts to move, by default all managers whose host has lost their raft address. An address that was added
            temporarily counts as lost.
        type: list
        elements: str
        default: []
      move_manager_confirmed:
        description: Confirm the move. Nothing is changed without confirmation.
        type: bool
        default: false
      move_manager_lost_managers:
        description:
          - Managers in the inventory to skip, by host name or address.
        type: list
        elements: str
        default: []
      move_manager_former:
        description:
          - Nodes that were already removed, so that a joining host of the same name inherits their labels and
            availability. Give the nodes as M(quorate.swarm.swarm_info) listed them.
        type: list
        elements: dict
        default: []
      move_manager_worker_timeout:
        description:
          - Seconds to wait for the workers to reconnect after the only manager has moved.
        type: int
        default: 90
