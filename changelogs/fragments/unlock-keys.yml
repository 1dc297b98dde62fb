---
bugfixes:
  - swarm_unlock_key - use a configured escrow without ``escrow_cluster_id``, and warn if a new key is neither stored
    nor returned. ``return_key`` also works with an escrow. The examples change the key on one manager only.
  - rotate_unlock_key - rotate also after a rotation by hand or an interrupted run. Such a run kept a key that
    somebody may have seen. ``rotate_unlock_key_policy=never`` finishes an interrupted rotation without another one.
  - rotate_unlock_key - apply an explicit policy with ``rotate_unlock_key_autolock=enabled``. The new default policy
    ``auto`` acts as the default did before.
  - rotate_unlock_key - report the key that the managers have after a dropped connection, and succeed if the change is
    stored and verified. A run with nothing to do changes nothing.
  - rotate_unlock_key - keep the key file copies of an interrupted rotation until its new key is in the escrow.
  - recover_quorum, repair, move_manager, history - recover the key of an interrupted rotation, as ``unlock`` does.
    All of them store it in the escrow.
