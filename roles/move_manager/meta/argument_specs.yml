---
argument_specs:
  main:
    short_description: Give managers whose hosts have other addresses a raft address of their host
    description:
      - A manager keeps the address in the raft store with which it joined. Where that is no address of its host any
        more, this makes it leave and join again at one of them, from another manager. Where it is the only one, another
        host of the inventory joins first, and it is lent the old address until it has left.
      - Run it on all managers and workers in one play. A second run changes nothing, and one after an interruption goes
        on.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      move_manager_host:
        description: Deprecated. Use C(move_manager_hosts) instead.
        type: raw
      move_manager_interface:
        description: Deprecated. Use C(swarm_interface) instead.
        type: raw
      move_manager_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      move_manager_prefix:
        description: Deprecated. Use C(swarm_interface) instead.
        type: raw
      move_manager_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      move_manager_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      move_manager_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      # End of the deprecated names
      move_manager_hosts:
        description:
          - The managers to move, as inventory hosts. By default all that are known by an address that their host does
            not have of its own.
        type: list
        elements: str
        default: []
      move_manager_confirmed:
        description: Say yes to the move. Without it nothing is changed.
        type: bool
        default: false
      move_manager_lost_managers:
        description:
          - Managers of the inventory to leave alone, by host name or address.
        type: list
        elements: str
        default: []
      move_manager_former:
        description:
          - Removed nodes, as M(quorate.swarm.swarm_info) listed them. A host that joins under the name of one gets its
            labels and availability.
        type: list
        elements: dict
        default: []
      move_manager_worker_timeout:
        description:
          - Seconds to wait for the workers to reconnect before the only manager leaves.
        type: int
        default: 90
