---
breaking_changes:
  - >-
    backup_data - no password is generated any more, because every copy of the directory contained it. Set
    ``swarm_backup_password``, unless each repository has its own ``password``. The first backup moves a directory to
    it, and deletes the file ``password``; delete it from your mirrors too. A ``password_file`` inside the repository
    is refused; move it.
  - >-
    backup_data - each host has its own restic repository, so the first backup uploads all data once more. Run
    ``prepare``, which says how much room that needs. Release 1.5.0 cannot read the new points. Scripts that use
    restic take the ``store`` of a copy from the manifest, and need ``--tag
    quorate-swarm-point`` with ``latest``.
  - >-
    swarm_data_repository - the nodes reach every backend through the controller, which needs ``rclone``, and remote
    forwarding in their sshd. Replace the credentials that they have had. To keep direct access, give each host its
    own ``node_environment``.
minor_changes:
  - >-
    prepare - list what must be done before the next backup, and move all repositories from
    ``swarm_backup_former_passwords`` to the current password.
security_fixes:
  - >-
    backup_data - a node can no longer read or delete the backups of other hosts.
