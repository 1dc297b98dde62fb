---
minor_changes:
  - >-
    All playbooks - end with a verdict that says what has happened and what is left to do, also in Ansible's default
    output and in AWX. The default output now has the short lines of the summary callback; ``-v`` prints the details.
    Registered results and statistics keep their details.
  - restore, recover_quorum - the plan has a row for each host.
  - Findings and errors print the command that shows a plan, never one that is already confirmed.
  - AWX example - hide skipped tasks.
bugfixes:
  - restore - say in the verdict if the unlock key of the archive was not rotated, with the command that rotates it.
  - backup - say in which place retention has removed older archives.
  - rotate_unlock_key - do not suggest the escrow file of another swarm when a new one is created.
