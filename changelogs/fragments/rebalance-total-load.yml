---
bugfixes:
  - rebalance, swarm_rebalance - compare the total number of tasks on each node, so that services with few replicas
    also fill an empty node. A service's only task moves only if the service is named exactly. Otherwise its outcome
    is ``crowded``, and the role warns and prints the command.
