---
minor_changes:
  - The service label ``quorate.swarm.job`` says whether the tasks of a service are meant to end.
  - An entry ``ID:NAME`` in ``swarm_accepted_findings`` accepts a finding for one service or node.
  - backup_data - with ``swarm_data_select=all``, warn of each writable bind mount that is not backed up.
  - backup_data - look for the bind mounts of a stopped service on its eligible nodes, instead of failing.
  - health - add the finding ``service_purpose_unclear``.
  - swarm_info - return ``workloads.activities``, ``workloads.jobs`` and ``applications.engine_started``.
bugfixes:
  - A finished or resting job fails neither ``health`` nor the application check, and may run on another node.
  - A service that keeps crashing no longer fails an operation that first saw it between two crashes.
  - backup_data - a service that has never started no longer makes the recovery point incomplete.
  - backup_data - an unreachable node is only a warning if it had no data when a backup last saw it.
  - backup_data - ignore ``lost+found`` among the volumes, and back up a set-aside volume that a container mounts.
  - health - report a global service whose tasks have all failed and are not restarted.
  - backup_data - record the data of a global job as used on every node. A restore brought back that of only one.
