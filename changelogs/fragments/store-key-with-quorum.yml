---
bugfixes:
  - rotate_unlock_key - storing the current key with ``rotate_unlock_key_policy=never`` needs only a quorum, so that
    ``unlock`` can follow a rotation by hand. ``unlock`` prints that command.
