---
minor_changes:
  - >-
    health - test the cluster, gossip and overlay ports between the nodes (``cluster_port_blocked``,
    ``gossip_port_blocked``, ``overlay_port_blocked``), and report a missing ingress network (``ingress_missing``).
  - >-
    health - compare the clocks of the hosts and the controller (``clock_skew``, ``certificate_not_yet_valid``, option
    ``health_clock_skew``).
  - >-
    health - quote why tasks cannot be allocated, scheduled or started, in ``service_below_replicas`` and the new
    ``tasks_stuck``.
  - >-
    health - for an engine that is down, pending or in state error, quote Docker's message, name the damage on disk and
    give one command that fixes it (``engine_cannot_start``, ``engine_failed``). Warn when a start would destroy swarm
    state (``start_would_lose_data``); ``health_remedy`` skips such an engine.
  - >-
    swarm_info - add ``errors``, ``ports`` and ``clock`` to ``gather``, ``ingress`` and ``subnets`` to ``networks``, and
    ``certificate_valid_from`` to ``state_directory``.
bugfixes:
  - >-
    all modules - no longer start a stopped engine through ``docker.socket`` when its state directory is damaged. The
    engine deleted a state directory without a node certificate, and truncated a damaged raft log.
  - >-
    health - no longer advise commands that refuse: ``recover_quorum`` or a start for a damaged manager, and
    ``rejoin_manager`` for a worker with an expired certificate.
  - health, swarm_info - recognize a manager whose node certificate is missing by its raft log.
  - swarm_member - no longer advise installing ``cryptography`` when the node certificate is missing or damaged.
