---
minor_changes:
  - >-
    restore - a rerun says ``already restored`` if the host's state comes from the same archive. The host records that
    in ``quorate-swarm-origin.json``, and ``swarm_info`` returns it as ``state_directory.origin``.
  - >-
    swarm_archive_fetch - the entry ``*`` in ``cluster_ids`` allows any swarm if none of the listed ones has an archive.
bugfixes:
  - >-
    health, rejoin_manager, restore - say that a host is in a swarm of its own, as after ``docker swarm init``, and how
    it leaves.
  - >-
    restore - name the rotation of the unlock key in the plan, also in check mode.
  - >-
    restore, renew_trust, rotate_unlock_key - end with a warning to save ``swarm_escrow_file`` again if the unlock key
    has changed.
  - >-
    The guide for a single server sets up autolock, and lists all files that a recovery needs.
