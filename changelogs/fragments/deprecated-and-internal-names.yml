---
minor_changes:
  - >-
    ``ansible-doc`` marks deprecated filters, modules, roles and variables with their replacement, and marks the modules
    that are only steps of roles as internal. All of them keep working. ``docs/deprecated.md`` lists the old names.
deprecated_features:
  - >-
    The filters ``archive_copies``, ``cron_fields``, ``host_addresses``, ``name_list``, ``needs_become``,
    ``prometheus_metrics``, ``schedule_command``, ``superseded_copies`` and ``time_spent`` print a warning that names
    their replacement. They will not be removed.
