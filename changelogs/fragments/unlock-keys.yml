---
bugfixes:
  - swarm_unlock_key - use a configured escrow without ``escrow_cluster_id``, and warn if a new key is neither stored nor
    returned. ``return_key`` also works with an escrow. The examples change the key on one manager only.
