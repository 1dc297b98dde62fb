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
      backup_data_time_limit:
        description:
          - Seconds that a node may take for all its data. A dump that hangs is ended in time for the rest to be stored.
          - V(0) sets no limit. A schedule sets it from its own time limit.
        type: int
        default: 0
      backup_data_give_up:
        description:
          - Data that is lost, or that a task has left behind, and should no longer fail the run, as comma-separated
            C(volume/NAME), C(service/NAME), C(stack/NAME) or host paths. Set it with C(-e) for one run.
          - The newest copy of that data stays in the repository.
        type: list
        elements: str
        default: []
