---
bugfixes:
  - swarm_backup - do not refuse a backup that starts while the unlock key is being rotated.
  - swarm_backup - do not archive a copy from the middle of a key rotation. A hot backup copies the state again.
  - restore, recover_quorum, verify_backup - accept state from the middle of a key rotation, which failed with "the
    unlock key does not open this manager any more". The swarm gets the key of its raft store.
  - restore - a repeated run also rotates an unlock key that the archive restores but its manifest does not name.
minor_changes:
  - swarm_backup_info - return ``recorded_key_fingerprints``, which identifies the unlock key of a restored swarm.
  - rotate_unlock_key - ``rotate_unlock_key_only`` accepts a list of fingerprints for a swarm.
