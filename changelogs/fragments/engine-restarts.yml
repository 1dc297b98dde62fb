---
minor_changes:
  - swarm_engine - add the states ``prepared`` and ``ready``, the options ``allow_unstartable`` and ``drained``, and
    the return values ``containers`` and ``healed``.
  - health - add the findings ``engine_cannot_start``, ``manager_stays_down``, ``service_unpinned``, ``hold_left``,
    ``service_parked`` and ``containers_left_stopped``.
  - health - remedies show their effect on the applications, and keep tasks with local data on their node.
  - The error for an engine that fails to start quotes the journal.
bugfixes:
  - swarm_engine, health - never restart an engine whose configuration, certificates or raft store would keep it from
    starting again.
  - swarm_engine, health, unlock - start the standalone containers again that an engine stop has ended.
  - swarm_engine, health, unlock - heal a manager that the swarm lists as down after its engine has restarted.
  - swarm_info - fail on a TLS error instead of reporting ``daemon_down``, which the fence took for a stopped manager.
