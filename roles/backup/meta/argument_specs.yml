---
argument_specs:
  main:
    short_description: Back up the swarm state, without volumes
    description:
      - Groups the hosts of the play by swarm, selects one healthy manager in each, and backs it up with
        M(quorate.swarm.swarm_backup). Swarms are backed up in parallel, but never two managers of one swarm.
      - Run the role on all managers of all swarms in one play, without C(serial).
      - If a backup fails, the play fails after the other swarms have been backed up.
    options:
      backup_hosts:
        description:
          - Inventory hosts to back up. In a swarm with none of these hosts, a manager is selected automatically.
        type: list
        elements: str
        default: []
      backup_cluster_id:
        description: Back up only the swarm with this ID, and ignore all other hosts, reachable or not.
        type: str
        default: ""
      backup_method:
        description:
          - Whether the engine stops while its state is copied.
          - V(auto) makes a cold backup of the manager that is least disruptive to stop. If every stop would interrupt
            an application, close a published port or lose the quorum, it makes a hot backup and reports why.
          - V(cold) stops the engine while its state is copied, as Docker's guide recommends.
          - V(hot) stops nothing and is verified in the same way. It contains every change acknowledged before it began.
        type: str
        choices: [auto, cold, hot]
        default: auto
      backup_managers_take_traffic:
        description:
          - Whether clients use published ports on the managers. With V(false), O(backup_method=auto) may stop a manager
            although that closes such ports on it.
          - If only some managers take no traffic, also name them in O(backup_hosts).
        type: bool
        default: true
        version_added: 1.1.0
      backup_allow_control_plane_outage:
        description: Allow a cold backup of a swarm with one or two managers, which cannot be managed during the stop.
        type: bool
        default: false
      backup_keep:
        description:
          - Archives to keep on each manager, as a number, as retention rules, or V(auto) for the default retention.
            Cold and hot backups are counted separately.
          - V(auto) keeps the last 14, 14 daily, 8 weekly and 12 monthly ones.
          - >-
            An example of rules is C({"keep_hourly": 24, "keep_daily": 14}).
          - An empty value keeps all archives.
          - Archives that were made with another value are left alone, unless C(swarm_prune_all_series) is set.
          - With a number, the new archive replaces the previous one if the swarm has not changed.
        type: raw
        default: auto
      backup_leader:
        description:
          - How a cold backup treats the leader of several managers.
          - V(step_down) transfers the leadership first. V(stop) stops the leader, which blocks the management API for
            10 to 20 seconds.
          - V(refuse) never stops the leader. The backup is then hot with O(backup_method=auto), and fails with
            O(backup_method=cold).
        type: str
        choices: [refuse, step_down, stop]
        default: step_down
      backup_settle_timeout:
        description:
          - Seconds to wait for a stable quorum, by default C(swarm_wait_timeout). A stable quorum has a leader, a
            reachable majority, and no node in state C(unknown).
        type: int
