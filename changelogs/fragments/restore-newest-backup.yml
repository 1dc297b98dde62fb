---
minor_changes:
  - restore - an unconfirmed run that names no backup plans the newest recovery point or archive that the inventory
    leads to, and prints the command for exactly that backup. ``restore_host`` defaults to the host that replaces the
    archived manager.
  - swarm_archive - ``latest`` and the file name of a backup are also looked up in ``swarm_copies``, except by
    ``verify_backup``.
  - restore, recover_quorum - the plan names the hosts that will join. A restore warns of a host that replaces no node
    of the backup. In an inventory with several swarms, a refusal names the groups of one swarm.
  - AWX example - the survey of a backup can request a cold one, and that of a restore needs no further variables for
    S3.
