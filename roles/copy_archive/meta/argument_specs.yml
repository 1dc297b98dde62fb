---
argument_specs:
  main:
    short_description: Copy an archive to the places where new ones are copied
    description:
      - Copies an archive from the host of the play to all places of C(swarm_copies), reads each copy back, and then
        removes older ones there. It makes up for copies that have failed, and fills a new place.
      - Fails at the end when any copy failed, after all others were made.
    options:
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
