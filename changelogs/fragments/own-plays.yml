---
bugfixes:
  - roles - settings in the defaults of a role that includes ours, or depends on it, apply to every step. That includes
    a role's own options, such as ``backup_keep``. List a name in ``swarm_unrelated_variables`` if it is your own.
  - roles - plans use ``swarm_advertise_address``, ``swarm_labels`` and the other variables of a host also if the play
    or a role sets them.
  - roles - a host that dropped out of the play before the role began counts as unreachable, not as a failed step.
  - roles - with ``run_once``, ``when``, ``delegate_to`` or too few hosts, a role works or names the keyword to change.
  - roles - a role no longer reads results that an earlier role of the run has left.
  - playbooks - an empty value, such as an empty survey answer, stands for the option's default.
