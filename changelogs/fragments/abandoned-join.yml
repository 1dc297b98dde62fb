---
bugfixes:
  - every join - remove the nameless node entry that an interrupted join has left. It stayed in state unknown and blocked backups.
