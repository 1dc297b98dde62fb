---
minor_changes:
  - backup_data - record each node's engine version, minimum API version, image store, plugins, and the
    settings that services depend on (``gather=engine_setup`` of ``swarm_info``).
  - restore, maintain - the plan names the differences of the new engine, the services that they may affect,
    and the line to add.
bugfixes:
  - health - ``old_clients_refused`` no longer advises Engine 29.3.0, which still refuses API versions below 1.40.
  - maintain - a reported outage no longer includes the time since the last restore.
