---
argument_specs:
  main:
    short_description: Bring the managers and workers of an inventory back into their swarm
    description:
      - Starts and unlocks what only needs that, joins the managers that are missing one at a time, lets those workers
        join again that do not find the managers, and removes the entries of managers that are gone.
      - Run it on all managers and workers in one play. A second run does only what is still missing.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      bring_nodes_back_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      bring_nodes_back_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      bring_nodes_back_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      bring_nodes_back_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      # End of the deprecated names
      bring_nodes_back_host:
        description: A manager of the swarm that is meant, where the inventory has several.
        type: str
        default: ""
