---
security_fixes:
  - history - hide commands, arguments, health checks, driver options and labels that may hold passwords.
    ``history_show_fields`` shows chosen ones.
  - restore - warn when an archive brings back a revoked root CA or join token.
minor_changes:
  - restore - print the point in time reached, and a timeline of the whole run.
  - swarm_archive_fetch - add the options ``cluster_ids`` and ``place``, and return ``name`` and ``cluster_id``.
  - swarm_history - add the options ``compared_at`` and ``show_fields``, and return ``missing``.
  - swarm_restore - return ``point`` and ``revoked_join_tokens``.
bugfixes:
  - restore - ``restore_at`` with a time no longer applies later removals. An object whose removal cannot be dated is
    kept and reported.
  - restore - ``before stack/NAME`` includes the first object of a stack that was removed after a quiet period.
  - restore - refuse, instead of succeeding, when the swarm already runs and does not match ``restore_at``.
  - swarm_archive_fetch - ``latest`` is the newest archive of the swarm in question. If that is ambiguous, the run lists
    the swarms, and ``swarm_archive_cluster_id`` chooses one.
  - history - report changes of every field, including UDP ports, privileges, join tokens and fields of newer engines.
  - renew_trust - say so when nothing was renewed, and list outdated copies in ``swarm_copies``.
