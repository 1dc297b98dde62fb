---
minor_changes:
  - health - test on each node that service names resolve and full-size packets cross every overlay network, and report
    missing IPVS and deleted iptables rules of the engine.
  - health, maintain - know the defect ``names_lost_after_outage`` of engines 29.0 to 29.7.
  - restore, recover_quorum, bring_nodes_back - reconnect the overlay networks at once with the new module
    ``swarm_gossip``, instead of leaving containers apart for up to 90 seconds.
  - swarm_reconnect - add the option ``rejoin_gossip``.
  - swarm_restore - add the option ``lost_nodes`` and the return value ``incomplete_services``.
bugfixes:
  - restore, recover_quorum, bring_nodes_back - restart a surviving worker that has other gossip keys. After the restore
    of an old archive its containers could not reach those on other nodes, and the run reported success.
  - restore, recover_quorum - do not restart the manager to wait for workers that are down, or that fresh hosts replace.
  - health - report a node that is no gossip peer as ``gossip_peer_missing`` or ``gossip_keys_differ``, and as
    ``gossip_port_blocked`` only if its port is blocked.
