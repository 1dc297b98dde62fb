---
bugfixes:
  - recover_quorum, restore, bring_nodes_back - all nodes learn at once of a node that returns to the overlay networks.
    Only one manager did, so a run could end with ``overlay_unreachable`` between that node and the others.
