---
argument_specs:
  main:
    short_description: Unlock all locked managers
    description:
      - Unlocks all managers of the play in parallel with M(quorate.swarm.swarm_unlock), and waits until each swarm has
        a quorum.
      - Run it on all managers of all swarms in one play without C(serial). After a power cut, a swarm has a quorum
        again when a majority of its managers is unlocked.
      - Unreachable hosts are reported and skipped.
      - Fails at the end when a manager is still locked, or a swarm has no quorum.
    options:
      unlock_restart_if_stuck:
        description:
          - Restart an engine whose unlock hangs for lack of a quorum. This takes 90 seconds and locks the manager
            again.
          - Not needed if the other managers will return, because the quorum unblocks the engine.
        type: bool
        default: false
