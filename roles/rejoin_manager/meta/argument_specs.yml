---
argument_specs:
  main:
    short_description: Make a broken manager a manager again, with fresh state
    description:
      - Takes one manager out of the quorum, and lets it leave its swarm and join it anew, with the labels and the
        availability that it had. The other managers keep the quorum, and their management API answers all the time.
      - Run it on all managers in one play. Does nothing until O(rejoin_manager_confirmed=true), but says what it would
        do.
      - A second run finds a reachable manager and does nothing. One that was interrupted goes on where it stopped.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      rejoin_manager_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      rejoin_manager_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      rejoin_manager_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      rejoin_manager_host:
        description: The inventory host of the manager.
        type: str
        required: true
      rejoin_manager_confirmed:
        description: Say yes to it. Without it nothing is changed.
        type: bool
        default: false
      rejoin_manager_even_if_healthy:
        description: Also rejoin a host that is a reachable manager. Without it such a host is left as it is.
        type: bool
        default: false
