---
bugfixes:
  - >-
    restore - refuse the recovery point ``latest`` if a reinstalled single server has backed up a new swarm to the
    repository of its lost one. The run restored nothing and succeeded. Choose with ``swarm_archive_cluster_id``.
  - >-
    restore, restore_data - do not report reordered mounts, or new IDs of secrets and configs, as changes of a service.
