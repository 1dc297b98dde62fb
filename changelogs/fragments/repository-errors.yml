---
bugfixes:
  - >-
    restic repositories - stop at once if a local file belongs to another user, and name that user. Stop after five
    attempts if S3 rejects the credentials. A time-out quotes any error that restic kept retrying, instead of advising
    a longer ``timeout``.
  - >-
    swarm_data_repository - on a controller in FIPS mode, refuse with that reason instead of an error of OpenSSL.
  - >-
    backup_data, health, verify_backup - no longer say that a service will not return because of a volume that has an
    older, usable copy.
