---
argument_specs:
  main:
    short_description: Take all nodes of swarms through maintenance, one after the other
    description:
      - Judges the health of every swarm, backs it up, and then takes one node after the other out of service, works on
        its host, and puts it back. Several swarms are maintained side by side.
      - Run it on all managers and workers in one play without C(serial).
    options:
      maintain_engine_version:
        description:
          - Upgrade the packages of the engine to this version, such as V(28.5), or to V(newest), the one that the
            package manager of each host would take.
        type: str
        default: ""
      maintain_packages:
        description:
          - Which packages are upgraded. V(engine) is those of the engine, when O(maintain_engine_version) asks for it.
            V(all) is all of the host, those of the engine included.
        type: str
        choices: [engine, all]
        default: engine
      maintain_reboot:
        description:
          - When the hosts are rebooted. V(needed) is where packages are upgraded and the host asks for it.
        type: str
        choices: [never, needed, always]
        default: needed
      maintain_tasks:
        description:
          - File on the controller with tasks of your own for each host while its node is out of service. They come
            after the upgrade of packages, and before a reboot. Their handlers run before the next node has its turn.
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
          - How many workers of a swarm are maintained at once, as a number, or as a percentage such as V(20%). They are
            never of two zones (C(swarm_zone_label)). Managers always go one by one.
        type: str
        default: "1"
      maintain_pause_after:
        description:
          - Number of nodes of each swarm after which the run ends, so that you can see how they do. The next run goes
            on. V(0) is all.
        type: int
        default: 0
      maintain_minutes:
        description: Minutes after which no further node begins. The next run goes on. V(0) is no limit.
        type: int
        default: 0
      maintain_allow_outage:
        description:
          - Accept that services stop that no other node may take, and that nobody can manage a swarm of one or two
            managers while one of them is maintained.
          - Tasks with local data then wait for their node, and running jobs are waited for only 15 seconds.
        type: bool
        default: false
      maintain_rebalance:
        description:
          - When all nodes are done, spread those services anew whose tasks are uneven by then, as role
            P(quorate.swarm.rebalance#role) does for all services.
        type: bool
        default: false
      maintain_confirmed:
        description: Confirm the plan. Without it the run says what would be done, and fails.
        type: bool
        default: false
