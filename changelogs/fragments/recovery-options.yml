---
minor_changes:
  - restore, recover_quorum, bring_nodes_back, move_manager, remove_node - the variables for joining, lost and former
    nodes, time-outs, expired certificates and draining work again.
  - restore, recover_quorum, bring_nodes_back, move_manager - a play of one host, or of the managers alone for
    recover_quorum, reaches the other hosts by delegation again.
  - membership - the role is available again, with a deprecation warning.
  - swarm_address, swarm_member, swarm_recover, swarm_restore - the options ``force``, ``start_engine`` and
    ``reissue_certificate`` and all earlier return values are available again.
bugfixes:
  - swarm_recover - undo the settings that an interrupted recovery noted in the file ``swarm.settings``.
  - move_manager - accept several hosts in ``-e move_manager_hosts``.
  - restore, recover_quorum - match lost managers regardless of letter case and port.
