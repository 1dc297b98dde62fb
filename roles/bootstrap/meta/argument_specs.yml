---
argument_specs:
  main:
    short_description: Make the hosts of an inventory one swarm
    description:
      - Creates a swarm on the first manager of the inventory, at its fixed address, lets the other managers join one at
        a time and then the workers, promotes workers where more managers are wanted, and sets labels and availability.
      - A swarm that is there already is completed. A host that is in it is never taken out or demoted. A second run
        changes nothing.
      - Run it on all managers and workers in one play.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      bootstrap_allow_leased_addresses:
        description: Deprecated. Use C(swarm_accepted_findings) instead.
        type: raw
      bootstrap_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      bootstrap_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      bootstrap_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      bootstrap_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      bootstrap_zone_label:
        description: Deprecated. Use C(swarm_zone_label) instead.
        type: raw
      # End of the deprecated names
      bootstrap_manager_count:
        description:
          - How many managers there should be. Where it is more than the managers of the inventory, workers become
            managers, so that the managers are spread over the zones. 0 is as many as the managers of the inventory are.
        type: int
        default: 0
      bootstrap_autolock:
        description:
          - Create the swarm with autolock, and put its unlock key into the escrow of the site, such as
            C(swarm_escrow_file). A swarm that is there already keeps its setting.
        type: bool
        default: false
