---
minor_changes:
  - Lists, object names, times and unlock keys are accepted in every unambiguous form, see ``docs/input.md``.
  - All modules that connect to the engine have the option ``timeout`` again.
  - swarm_info - gather ``tasks`` and return the cluster spec and the details of the engine again.
  - swarm_quorum - return ``zones`` again.
  - swarm_rebalance - accept ``all`` again, with a deprecation warning.
  - >-
    health - ``health_ask_timeout``, ``health_settle_timeout``, ``health_backup_level``, ``health_root_ca_days``,
    ``health_snapshot_size`` and the results ``health_info`` and ``health_archives`` work again.
  - The variables ``report_title``, ``report_archives`` and ``rebalance_minimum_moves`` work again.
  - metrics - the role works again, with a deprecation warning.
bugfixes:
  - history, report - print times with their zone, so that ``restore_at`` accepts them.
  - history, rebalance, replay - report a selection that matches nothing.
  - Impossible time zone offsets such as ``+25:00`` are refused.
