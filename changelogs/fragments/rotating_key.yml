---
bugfixes:
  - swarm_backup - do not refuse a backup that starts while the unlock key is being rotated.
