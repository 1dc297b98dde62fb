---
breaking_changes:
  - A directory in ``swarm_copies`` gets encrypted archives, named ``NAME.age``. Set ``swarm_backup_password``, and
    install ``pyrage`` on the controller. For a script that reads plain archives, set ``encrypt`` to false in that
    destination. The same holds for ``swarm_archive_copy`` with ``directory``. Earlier plain archives stay until
    retention removes them.
  - A worker can be the ``host`` only of an encrypted directory in ``swarm_copies``. Move any other destination to
    another host, and replace the credentials that the worker had.
security_fixes:
  - A copy of a directory in ``swarm_copies`` no longer reveals the secrets of the swarm.
minor_changes:
  - A restic repository in ``swarm_copies`` or ``swarm_archive_restic`` needs no password of its own. The controller
    then opens it with ``swarm_backup_password``.
  - backup - moves earlier archives from ``swarm_backup_former_passwords`` to the current password.
  - Plain and encrypted archives in one directory share their retention.
bugfixes:
  - With ansible-core 2.22, a destination on another host was written and read on the controller if it followed one on
    the controller in ``swarm_copies``. Check that each host has its archives, and delete the stray directory on the
    controller.
