---
argument_specs:
  main:
    short_description: List archives and recovery points
    version_added: 1.1.0
    description:
      - Lists the archives on the managers and in C(swarm_copies), and the recovery points in C(swarm_data_repository)
        and C(swarm_data_copies). It changes nothing, and works when no node answers.
      - It names each place that it could not read.
    options:
      list_backups_require_all:
        description: Fail if any manager, destination or repository cannot be read. With V(false), an unreadable
          location fails the run only if no backup was found.
        type: bool
        default: true
      list_backups_inspect:
        description:
          - Maximum number of archives or manifests to read in each location. The others are listed by their names and
            tags. Recovery points with the same content need only one manifest.
        type: int
        default: 20
