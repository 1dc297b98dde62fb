---
minor_changes:
  - recover_quorum - add ``recover_quorum_force``. With ``false``, a confirmed run starts and unlocks managers, but only
    prints the plan of a new cluster.
  - swarm_backup_info - add ``read_specs``, which returns the labels of the nodes and the data paths of the services.
  - swarm_node - ``labels`` and ``availability`` can be combined with ``replaces``.
  - bring_nodes_back - add ``bring_nodes_back_settings``.
bugfixes:
  - restore, replay, bring_nodes_back - a host that replaces several nodes gets the labels of all of them. A label with
    different values is refused before any change.
  - A playbook with a variable ``NAME_confirmed`` changes nothing without it. Until then, its modules run in check mode.
  - restore - an unconfirmed run on a swarm that still runs no longer starts, unlocks or joins nodes, releases parked
    services, or rotates the unlock key. It prints these steps and fails.
  - recover_quorum - an unconfirmed run no longer starts, unlocks or joins nodes. For that, set
    ``recover_quorum_confirmed=true`` and ``recover_quorum_force=false``.
  - swarm_restore - compare the entries of the existing state with the archive, not their indexes. A newer
    state could be
    deleted instead of quarantined, or be replaced without ``replace_state`` while the engine was down.
  - swarm_recover - check mode reports a change if it would remove the leftovers of an interrupted run.
