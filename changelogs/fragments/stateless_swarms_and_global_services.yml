---
bugfixes:
  - >-
    backup_data - store a recovery point for a swarm without local data. Such a swarm was skipped or refused.
  - >-
    drain_managers, remove_node, maintain, swarm_node, swarm_maintenance - a global service that would lose its last
    node counts as stranded.
  - >-
    maintain - do not put all nodes of a service into one round of workers.
  - >-
    swarm_unlock_key - fail before any change if the configured escrow is unusable.
  - >-
    swarm_backup - check the unlock key again before the stop. A rotation during a cold backup left the manager
    locked.
  - >-
    backup - a hot backup avoids a manager that is in maintenance.
  - >-
    restore - refuse ``swarm_archive=latest`` if the host has founded a new swarm, and an earlier one has archives
    too.
  - >-
    restore, recover_quorum, bring_nodes_back - the managers of an unrelated swarm no longer fail the report, and are
    not told to leave their swarm.
  - >-
    bootstrap - accept ``0`` as a value of ``swarm_zone``.
  - >-
    health - do not report a dead overlay link as a blocked port, and name ``repair`` for a huge ``tasks.db``.
  - >-
    The example alert ``SwarmStandsNoLoss`` no longer fires for a single manager.
