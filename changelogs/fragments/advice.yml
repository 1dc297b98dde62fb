---
minor_changes:
  - health - add the findings ``swarm_replaced``, ``other_data_root``, ``container_not_attached`` and
    ``root_rotation_blocked``.
  - health - ``manager_locked`` says which running manager can still print a lost unlock key.
  - repair - warn if a repaired manager keeps a raft address that its host does not have.
  - swarm_info - return ``engine.active_units``, ``unused_states`` and ``unattached_containers``.
  - swarm_archive_fetch - say on which machine an archive was not found.
bugfixes:
  - restore, recover_quorum, repair - a manager whose engine does not respond is not fenced while its socket, its
    service or a start timer is active.
  - repair - a manager that was rolled back to a snapshot of its machine rejoins. Before, the repair failed.
  - repair - keep ``tasks.db`` if the engine failed for a reason that is unrelated to the swarm.
  - health, swarm_info - quote the message of a raft panic, and not its pointer.
  - health - advise a restore with the archive and the host that has it, and no rejoin of a host that does not answer.
    Commands with options begin with ``ansible-playbook``.
