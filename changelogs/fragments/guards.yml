---
minor_changes:
  - backup, maintain, rejoin_manager - plans that stop an engine name the published ports that will close.
bugfixes:
  - backup - ``auto`` makes a hot backup if a stop would close a published port, unless
    ``backup_managers_take_traffic`` is false.
