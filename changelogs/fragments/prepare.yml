---
minor_changes:
  - prepare - the new playbook installs the host requirements with apt or dnf, or into a private virtual environment.
  - An error about a missing or broken library lists all required libraries and programs that the host lacks.
  - Operations refuse to restart a snap or rootless engine, and no longer guess its data root.
bugfixes:
  - maintain - support dnf5, obey dnf version locks, and no longer need ``cpio``.
  - maintain - wait for apt's list and download locks.
  - maintain - identify a failed task that has no name by its module.
  - swarm_info - ``reboot_required`` is null, with a warning, when ``dnf needs-restarting`` is missing or fails.
  - Find a data root that is set in the options file of an OpenRC or SysV init script.
