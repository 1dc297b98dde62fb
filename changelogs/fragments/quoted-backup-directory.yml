---
bugfixes:
  - backup - the ``chown`` and ``chmod`` commands for an unsafe backup directory can be pasted if its path has a
    space or another special character.
