---
bugfixes:
  - restore, recover_quorum - a parked service that is on no network keeps its published ports in host mode.
    Its task used to start without them.
  - restore, recover_quorum - a parked service with an empty log driver keeps the engine's driver, instead of getting the swarm's default.
