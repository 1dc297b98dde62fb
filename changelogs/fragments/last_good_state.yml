---
minor_changes:
  - >-
    health - for a sick service, say when it last ran and what has changed since, and print the ``bring_back`` command
    that returns to that state. It replaces the advice ``docker service rollback``, which could fail.
  - health - the new error ``reference_missing`` reports a service that refers to a removed secret or config.
  - swarm_history - add the options ``last_good`` and ``undo``.
bugfixes:
  - history - the printed command now undoes changes as well as removals, also those of ``stack deploy --prune``.
