---
major_changes:
  - restore, move_manager - change the address of a swarm's only manager without a second host, in any subnet. The
    manager and its workers keep their node IDs. The engine of each worker restarts once.
minor_changes:
  - bring_nodes_back - point workers at managers that have moved, instead of rejoining them.
  - move_manager - move a single manager that is down, locked, or in state error because its listen address is gone.
  - recover_quorum - add ``recover_quorum_move_address`` for a survivor whose host has another address.
  - restore - list all obstacles in the first run, each with its remedy.
  - swarm_info - return ``forwarded_addresses`` and ``state_directory.managers``.
  - swarm_recover, swarm_restore - add the options ``move_address``, ``advertise_address``, ``listen_address`` and
    ``data_path_address``, and the return value ``moved_from``.
deprecated_features:
  - swarm_restore - ``lend_address`` now has the effect of ``move_address``. ``interface`` and ``prefix`` are ignored,
    and ``lent`` is always false, because no address is added to the host.
bugfixes:
  - recover_quorum, restore - replace a task that the manager's second restart left running without its secrets.
  - health, move_manager, recover_quorum, rejoin_manager, restore, swarm_quorum - accept an advertised address behind
    NAT.
  - recover_quorum, restore - refuse a state directory that is a bind mount of the same file system before the engine
    is stopped.
