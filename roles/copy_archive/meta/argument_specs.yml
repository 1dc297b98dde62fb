---
argument_specs:
  main:
    short_description: Copy an archive off-site again
    description:
      - Copies an archive from the play's host to every destination in C(swarm_copies), verifies it there, and
        applies retention. Use it to retry failed transfers or to populate a new destination.
      - If a destination fails, the play fails after the others have got the archive.
    options:
      copy_archive_archive:
        description: Path of the archive on the host, by default the newest in C(swarm_backup_directory).
        type: path
        default: ""
