---
minor_changes:
  - swarm_restore, swarm_recover - add ``host_storage``, ``keep_parked``, the volume options, and the result ``impact``.
  - swarm_recover - add ``preview``.
bugfixes:
  - restore, recover_quorum - keep tasks on the nodes with their local data. A task whose data is lost stays pending and
    is named; ``swarm_allow_empty_volumes`` starts it.
  - restore, recover_quorum - start standalone containers and tasks with the restart condition ``none`` again.
  - restore, recover_quorum - refuse to stop an engine whose daemon configuration would keep it from starting.
  - restore, recover_quorum, verify_backup - do not start a root CA rotation in a swarm whose CA was rotated before.
  - restore, recover_quorum, verify_backup - do not fail on a swarm that has a plugin service.
  - modules - report a Docker SDK that does not work with the installed ``requests`` or ``urllib3`` as a library
    problem,
    not as a stopped engine.
  - modules - do not take the networks of one host for those of the swarm during a leader election.
  - bring_nodes_back - a worker that has lost its swarm state replaces its old node and keeps its labels.
