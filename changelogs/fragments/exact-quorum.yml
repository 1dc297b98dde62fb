---
bugfixes:
  - >-
    swarm_info, swarm_quorum and all quorum guards - members that share a raft address have one vote. The old entry of
    a manager that left by force and joined again is unreachable, so a backup no longer stops a manager that the
    quorum needs.
  - >-
    swarm_info, swarm_quorum - ``can_lose`` does not rely on a reachable follower whose node is down. If a stop
    depends on such a follower, the default backup avoids it, and a cold backup or ``swarm_quorum`` warns.
  - >-
    recover_quorum, restore - do not take a stale entry at the manager's own address for a manager that may be
    running.
  - >-
    health - report a stale entry as ``stale_manager``, and print its removal.
  - >-
    health - lower the number of managers that may fail if two managers cannot connect to each other.
  - >-
    health - warn of a manager of the inventory that is in no swarm.
  - >-
    health - report the lost address of a manager instead of blocked ports at that address.
  - >-
    health - advise ``recover_quorum`` instead of ``repair`` after a failed ``--force-new-cluster`` with autolock.
  - >-
    move_manager, recover_quorum, restore - name both volumes when a task returns to its data and leaves newer writes
    behind.
  - >-
    restore_data - say that a service which is scaled to 0 stays stopped.
