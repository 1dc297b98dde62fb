---
bugfixes:
  - >-
    maintain - skip a swarm and fail unless this run has made a good backup of it. After a backup that was refused
    before its report, the nodes were maintained and the run succeeded.
  - maintain - do not restart an outdated engine after the quorum check or the drain of its node has failed.
