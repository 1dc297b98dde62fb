---
minor_changes:
  - swarm_hold, swarm_unlock - the options ``after_outage`` and ``hold_tasks`` keep tasks with their local data when a
    swarm gets its quorum back.
bugfixes:
  - unlock, repair, bring_nodes_back - hold tasks with local data on their nodes when the run brings the quorum back.
    They could start on empty volumes on other nodes.
  - unlock - name the manager on which a missing unlock key can still be read, and do not report a lost quorum when
    ``--limit`` leaves out the other managers.
