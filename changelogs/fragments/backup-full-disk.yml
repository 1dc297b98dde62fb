---
bugfixes:
  - swarm_backup - the manager comes back if its disk fills up while the engine is stopped.
  - swarm_backup - after a failed copy, wait for the manager, and report the engine's error if it does not come back.
