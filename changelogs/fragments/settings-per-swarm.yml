---
bugfixes:
  - >-
    all roles - give each swarm of a run its own settings. Plans used those of the first host, which could switch off
    the autolock of another swarm, skip its off-site archive, or store that unencrypted.
  - >-
    all roles - if the hosts of one swarm disagree on a setting, refuse to change the swarm. Backups and checks warn.
  - maintain - use each host's own ``maintain_reboot``, ``maintain_tasks`` and package settings.
  - backup, backup_data - report success to a swarm's own monitor if only other swarms of the run have failed.
