---
argument_specs:
  main:
    short_description: Drain the managers of swarms, so that they only manage
    description:
      - Drains one manager after the other, and waits each time until its tasks have stopped and run on other nodes. A
        drain that does not come true is undone.
      - Refuses before anything is changed where a service could not run without these managers, or would leave its
        local data behind.
      - Run it on all managers in one play. Containers that are not tasks of a swarm are named, and left where they are.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      drain_managers_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      drain_managers_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      drain_managers_nodes:
        description: The managers, as inventory hosts, node IDs or host names. All managers when it is empty.
        type: list
        elements: str
        default: []
      drain_managers_allow_stranded:
        description:
          - Drain them although services have tasks there that no other node may take. These stop.
          - Running jobs are then waited for only 15 seconds, and go on running there.
        type: bool
        default: false
