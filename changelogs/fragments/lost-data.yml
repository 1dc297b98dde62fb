---
minor_changes:
  - health role - the error ``data_lost`` names a service whose backed-up data is on no node any more.
bugfixes:
  - maintain role - check mode no longer reports that a node was maintained.
  - backup_data role - a recovery point with a damaged manifest can no longer displace the last readable copy.
