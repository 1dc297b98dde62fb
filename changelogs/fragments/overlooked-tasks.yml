---
bugfixes:
  - >-
    maintain, backup - start a task that waited for the node while its service was deployed unchanged. Swarm left it
    pending, and the run failed after its timeout.
  - >-
    maintain, drain_managers, remove_node - count a task as stranded if every other node is at its service's limit of
    replicas or has its host port. The drain waited for it until the timeout, even if stranded tasks were allowed.
