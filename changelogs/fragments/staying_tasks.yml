---
minor_changes:
  - swarm_move, swarm_recover, swarm_repair, swarm_restore - the return value ``staying`` names the tasks that stay
    with their data.
