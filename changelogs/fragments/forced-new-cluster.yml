---
bugfixes:
  - restore, recover_quorum, verify_backup - do not start a root CA rotation in a swarm whose CA was rotated before.
  - restore, recover_quorum, verify_backup - do not fail on a swarm that has a plugin service.
  - modules - report a Docker SDK that does not work with the installed ``requests`` or ``urllib3`` as a library problem,
    not as a stopped engine.
  - modules - do not take the networks of one host for those of the swarm during a leader election.
