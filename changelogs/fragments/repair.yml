---
major_changes:
  - >-
    repair - new playbook and role, with the modules swarm_repair and swarm_worker_identity. It repairs a damaged raft
    log or snapshot, task database, state files and certificates without a backup, and rescues a running single manager
    whose disk is damaged.
minor_changes:
  - backup - the new variable ``backup_cluster_id`` limits a run to one swarm.
