---
minor_changes:
  - bring_back - with ``bring_back_at``, return services or stacks to their state at a time, a log index or a recovery
    point. It reverts changes, attaches recreated secrets, configs and networks, puts back node labels, and restores
    data that is gone.
  - swarm_recovery_point - add the option ``point``.
breaking_changes:
  - bring_back - running a former image on data that another image has used since needs
    ``bring_back_allow_older_image=true``, or ``allow_older_image`` of ``swarm_bring_back``. Add it where you revert
    such a service on purpose.
  - bring_back - fail if a named service does not work, or if nothing was created for a stack that lacks its last
    removed services. Follow the printed command.
bugfixes:
  - bring_back - never start a second writer on a volume or bind mount. The plan names the service that is in the way,
    and ``bring_back_stop`` stops it. For a standalone container, the refusal has the command that stops it.
  - bring_back - print one command for everything that is left out of a stack.
