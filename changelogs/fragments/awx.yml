---
minor_changes:
  - In an execution environment, an escrow file is read-only unless ``swarm_persistent_paths`` lists its directory.
    Reports and metrics on the job's own disk cause a warning.
  - AWX example - add off-site copies, heartbeats, age and rclone, export and import of the escrow, and templates for
    ``prepare``, ``unlock``, ``list_backups`` and ``restore_files``.
bugfixes:
  - Playbooks set the linear strategy, and roles refuse one that lets hosts run ahead. With ``free``, plans were made
    from partial results.
  - Extra variables of one operation, such as ``bring_nodes_back_host`` or ``rejoin_manager_host``, no longer redirect
    the steps of ``restore``, ``recover_quorum``, ``repair``, ``move_manager``, ``renew_trust`` and ``report``.
  - Messages name ``-K`` for a missing sudo password, the valid hosts for a wrong ``restore_host``, and ``--limit`` for
    managers that it leaves out of a health check.
  - AWX example - ``configure.yml`` creates all schedules, and keeps the variables of the inventory. A failure is
    reported under any limit, also for health and key rotation. Survey defaults no longer override the inventory.
