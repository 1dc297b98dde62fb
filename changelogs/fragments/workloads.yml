---
minor_changes:
  - backup - ``backup_method`` defaults to ``auto``, which makes a hot backup where a stop would interrupt an
    application or the quorum. Set ``cold`` to always stop the engine.
  - maintain - add ``maintain_handlers``, and refuse a missing handler before any node is drained.
  - Add ``swarm_disposable_volumes``, ``swarm_shared_volumes``, ``swarm_allow_empty_volumes`` and the module
    ``swarm_hold``. Plans show what will happen to each service.
bugfixes:
  - backup, maintain, drain_managers, rebalance, swarm_node - never start a task away from its local data.
  - backup, maintain - restart standalone containers and tasks with ``restart-condition none``, and report the whole
    outage of each service.
  - maintain - run the notified handlers when a later task fails, and name that task.
  - swarm_info - leave no ssh client behind on the controller after giving up on a frozen host.
