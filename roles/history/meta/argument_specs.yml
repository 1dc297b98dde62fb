---
argument_specs:
  main:
    short_description: Tell what was created, changed and removed in every swarm, and when
    description:
      - Reads the raft log of one manager of each swarm, or of C(swarm_archive), and prints a table of the services,
        secrets, configs, networks, nodes and volumes that were created, changed or removed.
      - Changes nothing. Who made a change, Swarm does not record.
    options:
      history_objects:
        description:
          - What to tell of, written as C(KIND/NAME), such as V(secret/db-password), V(service/shop_*) or V(stack/shop),
            or a kind alone. Everything when it is empty.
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
        description: How many changes to tell, the newest ones. V(0) tells all.
        type: int
        default: 50
      history_file:
        description: File on the controller for other programs. It gets the same changes, each as a line of JSON.
        type: path
        default: ""
      history_compared_with:
        description:
          - An older archive, from the same place. Instead of what has happened, the run tells what is new, different or
            missing beside it, in the swarm or in C(swarm_archive).
        type: path
        default: ""
      history_show_fields:
        description:
          - Commands, driver options and labels to show although they may hold passwords, by field name, such as V(args)
            or V(labels.traefik.*).
        type: list
        elements: str
        default: []
