---
minor_changes:
  - all roles that change a swarm - end by checking the applications. A run fails if it made something worse or a
    requested service does not run, and warns about older problems. The statistic ``quorate_applications`` has the
    result.
  - maintain - check the applications after each node, and stop after the first node that breaks something.
  - health - report a published port on which a node does not listen as ``published_port_closed``.
  - swarm_info - add the subsets ``applications`` and ``overlay``, and the options ``await_services``,
    ``ended_tasks`` and ``await_overlay``.
bugfixes:
  - swarm_info, health - a task no longer counts as running if its node is down or it is in a crash loop. This also
    corrects the metrics and ``swarm_expect``.
  - bring_back, replay - fail if a requested service stays stopped by an unfinished ``restore_data``.
