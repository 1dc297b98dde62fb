---
argument_specs:
  main:
    short_description: Remove a node from its swarm, whether its host is there or gone
    description:
      - Drains a node, demotes it when it is a manager and the quorum holds without it, lets its host leave, and removes
        its entry. Where the host cannot be reached, a manager does all that can be done from there.
      - Run it on all managers and workers in one play. Does nothing until O(remove_node_confirmed=true), but says what
        it would do. A second run changes nothing.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      remove_node_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      remove_node_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      remove_node_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      remove_node_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      # End of the deprecated names
      remove_node_node:
        description: The node, as inventory host, node ID or unique host name.
        type: str
        required: true
      remove_node_confirmed:
        description: Say yes to it. Without it nothing is changed.
        type: bool
        default: false
      remove_node_force:
        description:
          - Remove a node whose host cannot be told to leave although it is not down. It goes on running its containers,
            and takes itself for a member until it leaves.
        type: bool
        default: false
      remove_node_allow_stranded:
        description: Remove it although services have tasks there that no other node may take. These stop.
        type: bool
        default: false
      remove_node_drain:
        description:
          - Drain the node first. With V(false) its tasks stop when it leaves, also those that no other node can run.
            Tasks with local data are protected either way.
        type: bool
        default: true
