---
minor_changes:
  - health - report a failed read or query on a host as the warning ``host_unchecked``.
  - health - name a kernel without ESP as the cause of ``overlay_unreachable``.
  - swarm_info - return ``engine.hung_process`` and ``unanswered``, stop waiting for an engine that hangs, and wait
    longer for a busy one.
bugfixes:
  - health - report a ready node whose engine hangs or is down as the error ``engine_unresponsive``.
  - health - report a manager that advertises loopback or a Docker bridge as the error ``address_unusable``, and print
    the command that moves it. A one-node swarm without further hosts may keep such an address, and no longer gets
    ``address_not_on_host`` for loopback.
  - health - report the dead task of a global service on a paused node.
  - health - do not announce a leader election while waiting to repeat a port test.
