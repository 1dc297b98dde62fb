---
bugfixes:
  - >-
    all modules - no longer start a stopped engine through ``docker.socket`` when its state directory is damaged. The
    engine deleted a state directory without a node certificate, and truncated a damaged raft log.
  - swarm_member - no longer advise installing ``cryptography`` when the node certificate is missing or damaged.
