---
bugfixes:
  - maintain - with one or two managers, name ``maintain_allow_outage`` instead of ``health_fault_tolerance``. The plan
    now refuses a manager whose maintenance would lose the quorum, also if the finding was accepted.
  - maintain - the test restore before an upgrade uses the libraries that the new engine's packages bring, such as
    ``libnftables``.
  - restore - the advised line for ``insecure-registries`` includes ``127.0.0.0/8``, which Engine 29.10 no longer adds.
  - history - the command that undoes a removal names the archive that was read, or the hosts of its swarm.
  - schedule - a trial that cannot decrypt a file given with ``-e`` asks for the vault password, and no longer blames
    the inventory.
