---
argument_specs:
  main:
    short_description: Back up one manager of every swarm in the inventory
    description:
      - Finds out which hosts of the play form which swarm, takes one healthy manager of each, and backs it up with
        M(quorate.swarm.swarm_backup). Swarms are backed up in parallel, and never two managers of one swarm.
      - Run it on all managers of all swarms in one play without C(serial).
      - Fails at the end when any swarm was not backed up, after all others were.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      backup_collect_keep:
        description: Deprecated. Use C(swarm_copies) instead.
        type: raw
      backup_collect_to:
        description: Deprecated. Use C(swarm_copies) instead.
        type: raw
      backup_copies:
        description: Deprecated. Use C(swarm_copies) instead.
        type: raw
      backup_dead_man_timeout:
        description: Deprecated. Use C(swarm_dead_man_timeout) instead.
        type: raw
      backup_directory:
        description: Deprecated. Use C(swarm_backup_directory) instead.
        type: raw
      backup_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      backup_metrics_directory:
        description: Deprecated. Use C(swarm_metrics_directory) instead.
        type: raw
      backup_metrics_host:
        description: Deprecated. Use C(swarm_metrics_host) instead.
        type: raw
      backup_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      backup_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      backup_hosts:
        description: Inventory hosts to take in their swarms. In other swarms one is chosen.
        type: list
        elements: str
        default: []
      backup_method:
        description:
          - V(auto) makes a cold backup of the manager whose stop disturbs least. It makes a hot one, and says why,
            where every stop would interrupt an application or cost the quorum.
          - V(cold) stops the engine while the state is copied, as the guide of Docker has it.
          - V(hot) stops nothing, and is verified alike. All that was confirmed before it began is in it.
        type: str
        choices: [auto, cold, hot]
        default: auto
      backup_allow_control_plane_outage:
        description: Allow a cold backup of swarms with one or two managers, which nobody can manage meanwhile.
        type: bool
        default: false
      backup_keep:
        description:
          - Number of archives of a manager to keep on it, cold and hot ones each.
          - 'Or rules that keep fewer the older they are, such as C({"keep_hourly": 24, "keep_daily": 14}).'
          - One to which the next adds nothing, because nobody has changed the swarm since, is not kept beside it.
        type: raw
        default: 14
      backup_leader:
        description:
          - What a cold backup does when it has to take the leader of several managers.
          - V(step_down) hands the leadership over first. V(stop) stops the leader, which blocks the management API for
            10 to 20 seconds.
          - V(refuse) never stops the leader. The backup of that swarm is hot with O(backup_method=auto), and fails
            with O(backup_method=cold).
        type: str
        choices: [refuse, step_down, stop]
        default: step_down
      backup_settle_timeout:
        description:
          - Seconds to wait before the backup for a leader, a reachable majority, and no node in state C(unknown).
            Defaults to C(swarm_wait_timeout).
        type: int
