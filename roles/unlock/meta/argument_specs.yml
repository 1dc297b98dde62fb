---
argument_specs:
  main:
    short_description: Unlock all locked managers of every swarm in the inventory
    description:
      - Unlocks every manager of the play with M(quorate.swarm.swarm_unlock), all at the same time, and waits until
        each swarm has a quorum.
      - Run it on all managers of all swarms in one play without C(serial). After a power cut, a swarm has a quorum
        again when a majority of its managers is unlocked.
      - Hosts that cannot be reached are reported and left out.
      - Fails at the end when a manager is still locked, or a swarm has no quorum.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      unlock_dead_man_timeout:
        description: Deprecated. Use C(swarm_dead_man_timeout) instead.
        type: raw
      unlock_keys:
        description: Deprecated. Use C(swarm_unlock_keys) instead.
        type: raw
        no_log: true
      unlock_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      unlock_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      unlock_restart_if_stuck:
        description:
          - Restart the engine of a manager whose swarm got no quorum, when the unlock holds up its engine. It takes 90
            seconds, and the manager is locked again.
          - The quorum frees the engine by itself when other managers come back.
        type: bool
        default: false
