---
bugfixes:
  - >-
    maintain - skip a swarm and fail unless this run has made a good backup of it. After a backup that was refused
    before its report, the nodes were maintained and the run succeeded.
  - maintain - do not restart an outdated engine after the quorum check or the drain of its node has failed.
  - maintain - do not upgrade an engine if the host that should test-restore the archive has dropped out.
  - maintain, drain_managers - fail if a swarm was left out because none of its managers could be used.
  - >-
    roles - a confirmed run refuses an inherited ``ignore_errors``, with which it went on after a failed safety check.
  - >-
    remove_node, rejoin_manager - a manager no longer leaves its swarm if the connection broke during its demotion.
  - restore - do not replace late data if the connection broke while its services were being stopped.
  - >-
    repair - refuse if a host becomes unreachable during its diagnosis. The swarm could be rebuilt from a less complete
    raft store.
  - remove_points - warn if a record of damage or verifications cannot be read, because it may hide a last good copy.
  - renew_trust - the verification fails with the cause if no host of a swarm answers after the renewal.
  - move_manager - fail if a manager that may need a move does not answer, instead of reporting nothing to do.
  - bring_nodes_back, move_manager, recover_quorum, restore - warn of a worker that does not answer and stays down.
