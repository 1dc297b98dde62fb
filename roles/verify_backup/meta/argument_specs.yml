---
argument_specs:
  main:
    short_description: Verify archives of Docker Swarm state, up to a restore that nobody notices
    description:
      - Verifies C(swarm_archive), or else the archives in C(swarm_archive_restic) or C(swarm_backup_directory), on the
        host of the play. Fails if one of them is not good, after all others were verified.
      - Changes nothing. The host may be a manager of a running swarm, whose engine is not touched.
    options:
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
