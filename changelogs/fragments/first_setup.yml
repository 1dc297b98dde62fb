---
minor_changes:
  - >-
    health - changed behaviour: if the swarm and the inventory have one manager and ``health_fault_tolerance`` is not
    set, that is a warning and no longer an error. Set the variable to 1 for the error.
  - health - new findings ``bind_mount_not_selected``, ``data_copy_suspect`` and ``data_repository_damaged``.
  - health - the remedy for a missing image names a saved copy of it, and an image store that the engine has left.
  - report - list the repository and its copies, each with its newest recovery point.
  - schedule - warn if ``swarm_data_repository`` is set and no schedule will run ``backup_data``.
  - schedule - warn if ``~`` gives the scheduled user another repository than yours.
bugfixes:
  - health - a worker that is off is a warning, also if its name in the inventory is not its host name.
  - >-
    The README and the quick start now back up bind mounts, and schedule ``backup_data``. If you followed them, add
    ``swarm_data_bind_mounts=true``, and check ``schedule_playbook``.
  - health, report and the example alerts - count the archives inside recovery points.
  - report - a resting or finished job does not lack replicas.
  - backup_data - warn if the image of a dump is not saved because the engine does not list it.
  - >-
    verify_backup - the recipes no longer fail a sound database for its timeouts, or for an index that only the
    application can compute. They say what they have not checked.
