---
minor_changes:
  - health - the finding ``temporary_change_left`` reports what an interrupted drain, rebalance, replay or task
    placement has left on a service, with the command that finishes or undoes it. Unreadable labels are reported too.
  - health - report ``data_restore_unfinished`` also when no data repository is configured.
bugfixes:
  - bring_back, replay - a service that was archived or removed during a drain or a rebalance no longer comes back
    with the temporary constraint or replica count.
  - A damaged label of a temporary change, or one of a newer release, is no longer overwritten, removed or copied.
    The operation refuses, and names the label.
  - A drain no longer removes a service's own ``node.id!=`` constraint on a node that is drained or avoided.
  - restore, recover_quorum - a service whose tasks an operation was holding keeps its own ``update_config``. It was
    left with a parallelism of 1 and the order ``stop-first``.
