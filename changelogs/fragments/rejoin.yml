---
minor_changes:
  - bootstrap and every rejoin - the host variables ``swarm_listen_address`` and ``swarm_data_path_address`` set these
    addresses.
  - swarm_member - add the options ``availability`` and ``finish_rejoin``, and the result ``rejoin_unfinished``.
bugfixes:
  - swarm_member - a rejoin keeps the advertised port, the listen address and the data path address, and reconnects
    standalone containers to their overlay networks, also after an interruption.
  - rejoin_manager, move_manager, bring_nodes_back - keep tasks with local data on their host, and change constraints on
    the node ID to the new ID.
  - rejoin_manager, move_manager, bring_nodes_back - refuse a host whose daemon configuration would keep it from joining
    again, before it is demoted or leaves.
  - remove_node, bootstrap - refuse to move a task away from its local data.
  - bring_nodes_back, restore, recover_quorum - do not wait for dead managers or for nodes that trust another root CA,
    and fail when a worker could not join.
  - restore - do not take a worker that finds no manager for a running manager.
