---
bugfixes:
  - swarm_backup - do not refuse a backup that starts while the unlock key is being rotated.
  - swarm_backup - do not archive a copy from the middle of a key rotation. A hot backup copies the state again.
  - restore, recover_quorum, verify_backup - accept state from the middle of a key rotation, which failed with "the
    unlock key does not open this manager any more". The swarm gets the key of its raft store.
