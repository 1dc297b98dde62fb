---
bugfixes:
  - rotate_unlock_key, restore - the node entry that a recovery keeps for a lost manager no longer blocks
    the rotation of the unlock key.
