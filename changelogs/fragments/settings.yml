---
security_fixes:
  - Unlock keys given as one string, such as ``KEY1,KEY2``, are no longer printed with ``-vvv``.
minor_changes:
  - A misspelt variable is reported with a suggestion, as an error if given with ``-e`` and as a warning otherwise.
    List your own variables with similar names in ``swarm_unrelated_variables``.
  - playbooks - a single host given as ``-i HOST,`` is the manager, so a one-node swarm needs no inventory file.
  - playbooks - ``swarm_managers_group`` and ``swarm_workers_group`` can be set in the inventory.
bugfixes:
  - Renamed role variables, such as ``backup_collect_to``, work again and give a warning that names the replacement.
  - A run fails if Ansible cut off the value of an ``-e`` argument at a space, instead of using only its first word.
  - playbooks - fail and list the inventory's groups if no host matches, instead of exiting with status 0.
