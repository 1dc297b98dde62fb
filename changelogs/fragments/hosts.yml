---
breaking_changes:
  - verify_backup - ``verify_backup_host`` refuses a worker. Remove it from your schedules and jobs, so that each node
    verifies its own data. A worker that has verified a backup has seen the archive and the unlock key; run
    ``renew_trust``, and change the secrets.
  - A host that is only in the workers' group gets no unlock key from the inventory or the escrow, no archive and no
    manager token. If you have promoted one by hand, move it to the managers' group.
  - health - a worker with archives that are not encrypted is the error ``archives_on_worker``. To move them off a
    former manager, run ``remove_node`` with ``remove_node_archives_only=true``.
security_fixes:
  - remove_node - move the archives of a removed manager to another manager, and record the removal in the swarm, so
    that the host cannot read the backups of its successor.
  - verify_backup - each node verifies its own data, and only a manager gets the archive and the unlock key. One run
    covers several swarms with different repositories.
  - A killed run leaves no password or key on a node. Modules are pipelined unless sudo needs a terminal or logs its
    input, and otherwise delete their own file. Run ``prepare`` to delete what earlier releases have left.
