---
argument_specs:
  main:
    short_description: Create a swarm, or add nodes
    description:
      - Creates a swarm at the static address of the first manager. Joins the other managers one at a time, then the
        workers. Promotes workers if more managers are requested, and sets labels and availability.
      - Adds missing hosts to an existing swarm. Never removes or demotes a node. A second run changes nothing.
      - Run it on all managers and workers in one play.
    options:
      bootstrap_manager_count:
        description:
          - Number of managers, or V(0) for those in the inventory. If the inventory has fewer managers, workers are
            promoted so that the managers are spread across zones.
        type: int
        default: 0
      bootstrap_autolock:
        description:
          - Create the swarm with autolock, and store its key in the escrow. See C(swarm_escrow_file). An existing swarm
            keeps its setting.
        type: bool
        default: false
