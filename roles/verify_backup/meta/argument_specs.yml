---
argument_specs:
  main:
    short_description: Verify archives of Docker Swarm state, up to a restore that nobody notices
    description:
      - Verifies C(swarm_archive), or else the archives in C(swarm_archive_restic) or C(swarm_backup_directory), on the
        host of the play. Fails if one of them is not good, after all others were verified.
      - Changes nothing. The host may be a manager of a running swarm, whose engine is not touched.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      verify_backup_age_identity:
        description: Deprecated. Use C(swarm_archive_age_identity) instead.
        type: raw
      verify_backup_archive:
        description: Deprecated. Use C(swarm_archive) instead.
        type: raw
      verify_backup_archives_on:
        description: Deprecated. Use C(swarm_archive_on) instead.
        type: raw
      verify_backup_directory:
        description: Deprecated. Use C(swarm_backup_directory) instead.
        type: raw
      verify_backup_metrics_directory:
        description: Deprecated. Use C(swarm_metrics_directory) instead.
        type: raw
      verify_backup_metrics_host:
        description: Deprecated. Use C(swarm_metrics_host) instead.
        type: raw
      verify_backup_restic:
        description: Deprecated. Use C(swarm_archive_restic) instead.
        type: raw
      verify_backup_unlock_keys:
        description: Deprecated. Use C(swarm_unlock_keys) instead.
        type: raw
        no_log: true
      verify_backup_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      verify_backup_newest:
        description: How many of the newest archives of each swarm to verify. 0 verifies all.
        type: int
        default: 0
      verify_backup_level:
        description:
          - How much to verify. V(manifest) reads the manifest, V(files) compares every file with it, V(raft) also
            opens the raft store and compares what is in it, and V(boot) also lets the swarm come back in an engine
            that nobody else notices.
        type: str
        choices: [manifest, files, raft, boot]
        default: raft
      verify_backup_at:
        description:
          - Verify the swarm as it was then, as O(quorate.swarm.restore#role:main:restore_at) would restore it. For the
            levels V(raft) and V(boot).
        type: str
        default: ""
