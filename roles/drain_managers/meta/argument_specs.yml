---
argument_specs:
  main:
    short_description: Move all tasks off the managers
    description:
      - Drains one manager at a time, and waits until its tasks have stopped and run on other nodes. A drain that times
        out is rolled back.
      - Refuses, before any change, if a service cannot run without these managers or would leave its local data behind.
      - Run it on all managers in one play. Standalone containers are reported but not moved.
    options:
      drain_managers_nodes:
        description: Managers to drain, by default all. Name them as inventory hosts, node IDs or host names.
        type: list
        elements: str
        default: []
      drain_managers_allow_stranded:
        description:
          - Drain even if that stops tasks which no other node can run.
          - The role then waits only 15 seconds for running jobs. The drain stops those that are not in a job mode.
        type: bool
        default: false
      drain_managers_move_data:
        description:
          - Move services with local data off the managers first, as the role C(move_data) does.
          - The variables of that role apply. Moves need C(move_data_confirmed=true).
          - Give this option with C(-e), so that the playbook includes the workers.
        type: bool
        default: false
        version_added: 1.1.0
