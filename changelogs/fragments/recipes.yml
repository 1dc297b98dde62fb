---
minor_changes:
  - backup_data - the label ``quorate.swarm.backup.recipe`` and the key ``recipe`` in ``swarm_data_services`` select
    the dump, restore and check commands for ``postgresql``, ``mariadb`` or ``sqlite``. They follow the service's
    paths, user and variables, and include the other files on the database's mounts.
  - backup_data - a service that has the unchanged example commands of release 1.0.0 is backed up with the recipe.
  - verify_backup - check commands get the subpath of a mount, the copies of bind mounts inside it, and ``PGDATA``.
bugfixes:
  - restore, restore_data - a dump made with the PostgreSQL example of release 1.0.0 is restored into the service's
    ``PGDATA``, or refused. A service whose ``PGDATA`` was below its mount started on an empty database.
  - restore, restore_data - a dump made with the MariaDB example of release 1.0.0 gets a login for the official health
    check, and a truncated dump made with the SQLite example is refused.
  - verify_backup - the time for planning grows linearly with the number of copies.
