---
breaking_changes:
  - >-
    ``health`` fails, and ``maintain`` does not begin, if a service has exited with status 0 and could be a server or a
    job (``service_purpose_unclear``). Add ``quorate.swarm.job: "true"`` to such jobs in your stack files. Job modes and
    the jobs of swarm-cronjob, Ofelia, Cirona, Docker Flow Cron and doco-cd need no label.
bugfixes:
  - restore - print the command that starts a service which had exited and could be a server.
