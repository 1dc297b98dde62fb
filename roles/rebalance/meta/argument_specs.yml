---
argument_specs:
  main:
    short_description: Spread tasks evenly over the nodes
    description:
      - Runs M(quorate.swarm.swarm_rebalance) on one manager of every swarm that the hosts of the play form.
      - Refuses to run unless services are named, by O(rebalance_services), O(rebalance_labels) or
        O(rebalance_services=*).
      - Stops in a swarm at the first update that fails, reports, and fails.
    options:
      rebalance_services:
        description:
          - Services to rebalance, by name or ID, with V(*) as a wildcard. V(*) alone selects all. They must exist in
            every swarm of the play.
          - A service with one task moves only if this list has its exact name, because that causes a short outage.
        type: list
        elements: str
        default: []
      rebalance_labels:
        description: Rebalance the services that have one of these labels, given as C(KEY) or C(KEY=VALUE).
        type: list
        elements: str
        default: []
      rebalance_method:
        description:
          - How tasks are moved. V(force_update) restarts all tasks of an uneven service. V(scale) adds replicas and
            scales back, which stops only the tasks that move.
        type: str
        choices: [force_update, scale]
        default: force_update
      rebalance_minimum_moves:
        description: Minimum number of misplaced tasks for a service to be rebalanced.
        type: int
        default: 1
      rebalance_move_data:
        description:
          - Also spread services with local data, as the role C(move_data) does.
          - The variables of that role apply. Moves need C(move_data_confirmed=true).
        type: bool
        default: false
        version_added: 1.1.0
