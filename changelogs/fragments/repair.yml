---
major_changes:
  - >-
    repair - new playbook and role, with the modules swarm_repair and swarm_worker_identity. It repairs a damaged raft
    log or snapshot, task database, state files and certificates without a backup, and rescues a running single manager
    whose disk is damaged.
bugfixes:
  - recover_quorum - do not start or unlock a manager with a damaged raft log, because its engine may drop entries.
  - swarm_engine - do not start a manager without a node certificate, because its engine would delete the raft store.
minor_changes:
  - backup - the new variable ``backup_cluster_id`` limits a run to one swarm.
