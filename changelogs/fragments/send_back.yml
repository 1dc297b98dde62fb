---
minor_changes:
  - swarm_hold, swarm_unlock - the options ``after_outage`` and ``hold_tasks`` keep tasks with their local data when a
    swarm gets its quorum back.
  - bring_nodes_back - ``bring_nodes_back_send_back`` moves the tasks of the named services back to their data.
  - health - report a task that has left its local data, with both nodes.
  - health - explain an overlay subnet that overlaps a network of a node, and a leftover VXLAN interface.
bugfixes:
  - health - no remedy separates a task from its local data. The advice to pin a service names the node with the data
    by its ID, and is withheld while a task runs on another copy.
  - bring_nodes_back, restore, recover_quorum, repair - fail if a worker stays cut off from the managers.
  - unlock, repair, bring_nodes_back - hold tasks with local data on their nodes when the run brings the quorum back.
    They could start on empty volumes on other nodes.
  - unlock - name the manager on which a missing unlock key can still be read, and do not report a lost quorum when
    ``--limit`` leaves out the other managers.
