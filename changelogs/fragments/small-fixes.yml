---
bugfixes:
  - >-
    All roles - read key files and the escrow also with a byte order mark, in UTF-16, or with added blanks. A damaged
    escrow is called damaged.
  - All roles - name an unreachable restic destination within two minutes.
  - report - refuse to run without ``report_directory``.
  - All modules - work although ``~/.docker/config.json`` has a malformed login.
  - health - the remedy for blocked gossip names the data path port too.
  - swarm_info - ``await_services`` knows all errors of a missing image, and no longer waits for its timeout.
  - All modules - refuse a raft record of more than 16 MiB.
