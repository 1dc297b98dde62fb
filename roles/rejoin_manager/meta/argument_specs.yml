---
argument_specs:
  main:
    short_description: Rejoin a broken manager
    description:
      - Demotes one manager and makes it leave and rejoin its swarm, keeping its labels and availability. The other
        managers keep the quorum, and their management API stays available.
      - Run it on all managers in one play. Without O(rejoin_manager_confirmed=true), it only shows the plan.
      - A second run changes nothing, or resumes an interrupted rejoin.
    options:
      rejoin_manager_host:
        description: The inventory host of the manager.
        type: str
        required: true
      rejoin_manager_confirmed:
        description: Confirm the rejoin. Nothing is changed without confirmation.
        type: bool
        default: false
      rejoin_manager_even_if_healthy:
        description: Rejoin the host even if it is a reachable manager. By default such a host is not changed.
        type: bool
        default: false
