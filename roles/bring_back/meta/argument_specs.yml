---
argument_specs:
  main:
    short_description: Recreate a removed stack or secret
    description:
      - Recreates removed objects and their missing secrets, configs and networks from a manager's raft log or from
        C(swarm_archive).
      - With O(bring_back_at), it also reverts services, and restores lost data from a recovery point. Without it,
        only a service given by its full name is reverted, to the archive.
      - Run it on all hosts of one swarm. It only prints the plan unless O(bring_back_confirmed=true).
    options:
      bring_back:
        description:
          - Objects to recreate, such as V(secret/db-password,stack/shop). Each is C(KIND/NAME).
          - The kinds are C(config), C(network), C(secret), C(service) and C(stack).
        type: list
        elements: str
        required: true
      bring_back_at:
        description:
          - Return to the state at a time, a log index, C(before:KIND/NAME) or a recovery point's ID.
          - This also reverts services that have changed since.
        type: raw
        default: ""
        version_added: 2.0.0
      bring_back_stop:
        description: Services that may be stopped if they are in the way. The plan names them.
        type: list
        elements: str
        default: []
        version_added: 2.0.0
      bring_back_allow_older_image:
        description: Run a former image on data that another image has used since.
        type: bool
        default: false
        version_added: 2.0.0
      bring_back_allow_other_swarm:
        description: Accept an archive of another swarm, and copy its objects and secret values into this one.
        type: bool
        default: false
      bring_back_confirmed:
        description: Apply the plan. Without this, the role only prints it.
        type: bool
        default: false
