---
minor_changes:
  - swarm_bring_back - add the option ``host_storage``.
  - swarm_data_backup, swarm_data_restore - add the suboption ``chosen``, which marks a copy as the current one.
  - swarm_storage_info - return ``copies``, with the age and the lineage of each volume and bind mount.
bugfixes:
  - backup_data - fail by name if a task has left its data before the first backup, and store the copy that it has left
    as the live one.
  - bring_back, recover_quorum, restore - start a stopped task that Swarm had moved away from its data on that data,
    and not on the new volume.
  - restore, replay - ignore the case of host names when matching hosts to nodes, as Swarm does.
