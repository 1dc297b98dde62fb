---
argument_specs:
  main:
    short_description: List what was created, changed and removed in each swarm
    description:
      - Reads the raft log of one manager of each swarm, or of C(swarm_archive), and prints a table of the services,
        secrets, configs, networks, nodes and volumes that were created, changed or removed.
      - Changes nothing. Swarm does not record who made a change.
    options:
      history_objects:
        description:
          - Objects to list, as C(KIND) or C(KIND/NAME), such as V(secret/db-password), V(service/shop_*) or
            V(stack/shop). Empty means all.
          - The kinds are C(cluster), C(config), C(network), C(node), C(secret), C(service), C(stack) and C(volume).
        type: list
        elements: str
        default: []
      history_since:
        description:
          - How far to go back, such as V(90m), V(12h) or V(7d), or a time with its zone, such as
            V(2026-01-31 03:03 +01:00). By default as far as the log goes.
        type: str
        default: ""
      history_newest:
        description: Number of most recent changes to list. V(0) lists all.
        type: int
        default: 50
      history_file:
        description: File on the controller to which the changes are also written, as JSON Lines.
        type: path
        default: ""
      history_compared_with:
        description:
          - An older archive in the same location. Instead of the history, the role lists how the swarm, or
            C(swarm_archive), differs from it.
        type: path
        default: ""
      history_show_fields:
        description:
          - Commands, driver options and labels to show although they may hold passwords, by field name, such as V(args)
            or V(labels.traefik.*).
        type: list
        elements: str
        default: []
