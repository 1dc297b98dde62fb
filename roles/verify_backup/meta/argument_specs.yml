---
argument_specs:
  main:
    short_description: Test that a backup can be restored
    description:
      - With C(swarm_data_repository), it verifies a recovery point of each swarm with its data, and records the
        results in the repository. Each node verifies its own data, and only a manager or a host outside the swarm gets
        an archive.
      - Otherwise it verifies C(swarm_archive), or else the archives in C(swarm_archive_restic) or
        C(swarm_backup_directory). If an archive is bad, the play fails after the others have been verified.
      - Changes nothing else. Running services are not affected.
    options:
      verify_backup_newest:
        description: Number of each swarm's newest archives to verify, or V(0) for all.
        type: int
        default: 0
      verify_backup_level:
        description:
          - Depth of the verification. V(manifest) reads the manifest, V(files) compares every file with it, V(raft)
            also decodes the raft store and compares its objects, and V(boot) also test-restores the archive in an
            isolated engine.
        type: str
        choices: [manifest, files, raft, boot]
        default: raft
      verify_backup_at:
        description:
          - Point in time to verify, at the levels V(raft) and V(boot). The swarm is verified as
            O(quorate.swarm.restore#role:main:restore_at) would restore it.
        type: str
        default: ""
      verify_backup_data:
        description:
          - Verify the data and the archive of each swarm's latest recovery point. C(swarm_recovery_point) selects
            another point, and implies this option. The data is restored into scratch volumes, and the check command of
            each service runs on it.
          - If unset, it is V(true) with C(swarm_data_repository), unless C(swarm_archive) names an archive. The
            archives in C(swarm_archive_on) or C(swarm_archive_restic) are then verified too.
        type: bool
      verify_backup_data_select:
        description:
          - Verify only this data, as C(stack/NAME), C(service/NAME), C(volume/NAME) or host paths. A host path is that
            of a bind mount. V(*) matches any text. Implies O(verify_backup_data).
        type: list
        elements: str
        default: []
      verify_backup_read_parts:
        description:
          - Divide the whole repository into this many parts, and read the next part in each run. With V(30), daily runs
            read the data of all points once a month. At most V(256), and V(0) reads none. Implies
            O(verify_backup_data).
          - If unset, it is V(12) in a run that verifies all data of the latest points.
        type: int
        version_added: 1.1.0
