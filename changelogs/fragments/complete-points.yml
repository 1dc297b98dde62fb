---
minor_changes:
  - backup_data - save the image of a service that is dumped, unless its label ``quorate.swarm.backup.image`` is false.
  - backup_data - recovery points have manifest version 2. Version 1 is still read.
  - restore, replay, restore_data - ``swarm_data_from`` chooses among the copies that several nodes had of a volume.
  - restore, replay - the plan names the sources of bind mounts that a host lacks.
bugfixes:
  - backup_data - fail if selected data is on no node or a task has left it, until ``backup_data_give_up`` names it.
  - backup_data - pause and copy a volume instead of dumping it if it has another writer or is mounted by subpath.
  - backup_data, health - each swarm uses the selection of its own hosts.
  - backup_data - retention removes a point only if newer ones under the same rules have its data, keeps the
    newest copy of
    vanished data, and removes nothing on an incomplete listing.
  - backup_data, restore_data - planning takes linear time in the number of services.
  - restore, replay, restore_data, verify_backup - ``latest`` includes the data that the newest point did not select.
  - restore, replay - one failed copy or image no longer keeps the swarm and the other services down.
  - restore, replay - a stale copy gives way to the live one on a host that replaces two nodes.
