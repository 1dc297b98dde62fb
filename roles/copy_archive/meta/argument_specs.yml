---
argument_specs:
  main:
    short_description: Copy an archive to the places where new ones are copied
    description:
      - Copies an archive from the host of the play to all places of C(swarm_copies), reads each copy back, and then
        removes older ones there. It makes up for copies that have failed, and fills a new place.
      - Fails at the end when any copy failed, after all others were made.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      copy_archive_copies:
        description: Deprecated. Use C(swarm_copies) instead.
        type: list
        elements: dict
        options:
          to:
            description: The kind of copy, V(controller), V(host) or V(restic).
            type: raw
          host:
            description: As in C(swarm_copies).
            type: raw
          become:
            description: As in C(swarm_copies).
            type: raw
          directory:
            description: As in C(swarm_copies).
            type: raw
          recipients:
            description: As in C(swarm_copies).
            type: raw
          repository:
            description: As in C(swarm_copies).
            type: raw
          repository_file:
            description: As in C(swarm_copies).
            type: raw
          password:
            description: As in C(swarm_copies).
            type: raw
            no_log: true
          password_file:
            description: As in C(swarm_copies).
            type: raw
          environment:
            description: As in C(swarm_copies).
            type: raw
            no_log: true
          initialize:
            description: As in C(swarm_copies).
            type: raw
          keep_last:
            description: As in C(swarm_copies).
            type: raw
          keep_hourly:
            description: As in C(swarm_copies).
            type: raw
          keep_daily:
            description: As in C(swarm_copies).
            type: raw
          keep_weekly:
            description: As in C(swarm_copies).
            type: raw
          keep_monthly:
            description: As in C(swarm_copies).
            type: raw
      copy_archive_directory:
        description: Deprecated. Use C(swarm_backup_directory) instead.
        type: raw
      # End of the deprecated names
      copy_archive_archive:
        description: The archive on the host of the play. By default the newest one in C(swarm_backup_directory).
        type: path
        default: ""
  copies:
    short_description: Copy an archive that was verified already
    description:
      - This entry point is deprecated. Use C(main) instead.
      - Copies C(copy_archive_archive) and sets the fact C(copy_archive_result). A failed copy does not fail the play.
    options:
      copy_archive_checksum:
        description: For the entry point C(copies), the SHA-256 that each unencrypted copy must have.
        type: str
        default: ""
