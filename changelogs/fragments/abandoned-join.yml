---
bugfixes:
  - every join - remove the nameless node entry that an interrupted join has left, which blocked backups.
