---
argument_specs:
  main:
    short_description: Back up volumes, dumps and images, with a raft archive, as one recovery point
    description:
      - Stores the data that service labels and C(swarm_data_select) select in C(swarm_data_repository). No engine is
        stopped. By default, the containers that write to a volume are paused for the time of a local copy.
      - Run it on all managers and workers in one play. Each swarm gets its own recovery point.
    options:
      backup_data_pause_limit:
        description: Seconds that containers may stay paused. A copy that takes longer is abandoned, and fails the run.
        type: int
        default: 60
