---
argument_specs:
  main:
    short_description: Perform rolling maintenance on all nodes of each swarm
    description:
      - Checks and backs up each swarm. Then drains one node at a time, upgrades or reboots its host, and returns it to
        service. Several swarms are maintained in parallel.
      - Run it on all managers and workers in one play without C(serial).
    options:
      maintain_engine_version:
        description: Engine version to upgrade to, such as V(28.5). V(newest) lets each host's package manager choose.
        type: str
        default: ""
      maintain_packages:
        description:
          - V(engine) upgrades only the engine's packages, if O(maintain_engine_version) is set. V(all) upgrades all
            packages, including the engine.
        type: str
        choices: [engine, all]
        default: engine
      maintain_reboot:
        description:
          - When to reboot. V(needed) applies to runs that upgrade packages, and reboots the hosts that require it.
        type: str
        choices: [never, needed, always]
        default: needed
      maintain_tasks:
        description:
          - Task file on the controller to run on each drained host, after the upgrade and before a reboot. Its handlers
            run before the next node starts.
        type: path
        default: ""
      maintain_handlers:
        description:
          - File on the controller with the handlers that O(maintain_tasks) notifies. Give it with C(-e) or as a
            variable of the play, because Ansible loads handlers before the inventory's variables.
          - Not needed in a playbook of your own that has these handlers.
        type: path
        default: ""
      maintain_workers_at_a_time:
        description:
          - Number of workers per swarm to maintain at once, or a percentage such as V(20%). A batch never spans two
            zones (C(swarm_zone_label)). Managers are always maintained one at a time.
        type: str
        default: "1"
      maintain_pause_after:
        description: Stop after this many nodes per swarm. The next run continues. V(0) means no limit.
        type: int
        default: 0
      maintain_minutes:
        description: Start no further node after this many minutes. The next run continues. V(0) means no limit.
        type: int
        default: 0
      maintain_allow_outage:
        description:
          - Accept downtime for services that can run on no other node, and for the control plane of a swarm with one or
            two managers.
          - Tasks with local data then wait for their node, and running jobs get only 15 seconds to finish.
        type: bool
        default: false
      maintain_rebalance:
        description: Run P(quorate.swarm.rebalance#role) for all services after the last node.
        type: bool
        default: false
      maintain_confirmed:
        description: Apply the plan. Without this, the role prints it and fails.
        type: bool
        default: false
