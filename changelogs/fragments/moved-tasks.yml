---
breaking_changes:
  - >-
    ``drain_managers``, ``maintain``, ``remove_node``, ``move_data``, ``bootstrap`` and a cold ``backup`` refuse to
    replace a task that has written to an anonymous volume, and ``rebalance`` skips it. Mount a named volume there, or
    add the printed ``SERVICE:PATH`` to ``swarm_disposable_volumes``.
  - >-
    ``rebalance`` inspects the workers too. Add them to the inventory, and to your own play. Without them, or without
    the option ``anonymous_volumes`` of ``swarm_rebalance``, a service moves only if the manager's copy of its image
    rules out an anonymous volume.
  - >-
    ``drain_managers`` and ``remove_node`` refuse to take a node away from a service that is scaled to 0, has its data
    there, and could start elsewhere. Add the printed option, which moves the data first.
bugfixes:
  - drain_managers - move no task to a manager that is drained next.
  - >-
    rebalance - restart no service for a move that standalone containers or a taken host port prevent, and stop after
    a move that has missed.
