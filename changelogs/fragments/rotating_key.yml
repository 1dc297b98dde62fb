---
bugfixes:
  - swarm_backup - do not refuse a backup that starts while the unlock key is being rotated.
  - swarm_backup - do not archive a copy from the middle of a key rotation. A hot backup copies the state again.
