---
minor_changes:
  - Plans that stop an engine name the published ports that will close.
  - restore_data - ``restore_data_cancel`` cancels an unfinished restore, and starts its services on whole data.
bugfixes:
  - backup_data, restore_data - refuse to overlap with a running restore before a service stops.
  - backup, maintain, rejoin_manager - stop no engine while another run relies on it.
  - restore_data - a service that is deployed during the restore starts on its restored data, or the run fails.
  - backup - ``auto`` makes a hot backup if a stop would close a published port, unless
    ``backup_managers_take_traffic`` is false.
