---
minor_changes:
  - swarm_data_backup - add ``time_limit``. Dumps run last, and one that hangs leaves time for the others.
  - swarm_data_backup, swarm_data_restore, swarm_data_verify - dump, restore and check commands get their mount targets
    in ``QUORATE_SWARM_TARGETS``. Restore and check containers take ``environment``, and check mounts a ``subpath``.
bugfixes:
  - swarm_data_backup - a dump no longer loses its end if restic reads slowly. A dump or an image that breaks off fails.
  - swarm_data_backup - a dump that times out, or whose module is killed, is ended in its container with its children.
  - swarm_data_restore, swarm_data_verify - a restore command fails unless it has read the whole dump.
  - swarm_data_restore, swarm_data_verify - load images that were saved from the other image store (classic or
    containerd), measure the free space where the store is, and never move an existing tag.
  - swarm_data_backup, swarm_data_restore, swarm_data_verify - a failure inside a pipeline fails the command also where
    ``sh`` has no ``pipefail``. Such a command runs in ``bash``; if the image has none, it is refused.
  - swarm_data_backup, swarm_data_restore, swarm_data_verify - pass the TLS options to the docker command.
security_fixes:
  - swarm_data_backup - refuse data that contains raft archives, quarantined states, kept keys or the secrets of tasks,
    also through bound volumes, links and mounts. Every node can read the data repository. See ``private_paths``.
