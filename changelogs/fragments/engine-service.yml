---
minor_changes:
  - A deprecated variable that is listed in ``swarm_unrelated_variables`` is ignored.
bugfixes:
  - >-
    The check before an engine stops finds ``"firewall-backend": "nftables"``, with which Engine 29 does not start
    in a swarm.
  - In AWX, a plan names the variable that confirms it, and printed commands no longer name the job's deleted files.
  - The AWX example enables pipelining, because a cancelled job left credentials in ``~/.ansible/tmp`` on the nodes.
  - >-
    Operations refuse to stop a service that does not run the engine, and fail if the engine survives the stop. With a
    wrong service name, a cold backup restarted that service, copied the state of the running engine, and succeeded.
  - An engine whose unit sets ``DOCKER_CERT_PATH`` is no longer reported as unable to start.
