---
argument_specs:
  main:
    short_description: Create services, secrets, configs and networks again that were removed from a swarm
    description:
      - Finds what was removed in the raft log of a manager, or in C(swarm_archive), and creates it again as it was,
        with the secrets, configs and networks that it needs and that are missing too.
      - What exists is not changed, but for a service that is named in full. It gets back what it was in the archive.
      - Run it on all hosts of one swarm. Does nothing until O(bring_back_confirmed=true), but says what it would
        create.
    options:
      bring_back:
        description:
          - What to bring back, written as C(KIND/NAME), such as V(secret/db-password), V(service/shop_web) or
            V(stack/shop). Several are separated by commas.
          - The kinds are C(config), C(network), C(secret), C(service) and C(stack).
        type: list
        elements: str
        required: true
      bring_back_allow_other_swarm:
        description: Accept an archive of another swarm, and copy its objects and secret values into this one.
        type: bool
        default: false
      bring_back_confirmed:
        description: Say yes to it. Without it nothing is created.
        type: bool
        default: false
