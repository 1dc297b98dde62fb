---
minor_changes:
  - bring_back, replay - the playbooks also run on the workers, to list their volumes.
  - >-
    swarm_bring_back - add the options ``allow_other_swarm``, ``archive_name``, ``volumes``, ``disposable_volumes``,
    ``shared_volumes`` and ``allow_empty_volumes``, and return what is left out or substituted.
bugfixes:
  - bring_back, replay - start tasks on the nodes that have their local volumes, or refuse before any change.
  - bring_back, replay - carry ``node.id`` constraints over to the new ID of the node.
  - bring_back, replay - create fixed subnets first, keep chosen VXLAN IDs, and fail when a network is not allocated.
  - bring_back, replay - name existing secrets, configs and networks that differ from the former ones.
  - bring_back - refuse an archive of another swarm unless ``bring_back_allow_other_swarm`` is set.
  - bring_back - recreate the unused secrets, configs and networks of a removed stack.
  - bring_back - set a service back to its archived registry login, and fail when the update is paused or rolled back.
  - replay - no longer skip services with "job" in a label, variable or path.
  - replay - create a job only when ``replay_only`` names it as a service, and refuse names that are not in the archive.
  - replay - list the jobs, cluster volumes, ingress network and settings that are left out.
  - replay - start services on the networks ``host`` and ``bridge`` in a second run.
