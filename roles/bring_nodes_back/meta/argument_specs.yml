---
argument_specs:
  main:
    short_description: Rejoin nodes after a recovery
    description:
      - Starts stopped engines, unlocks locked managers, joins missing managers one at a time, rejoins workers that do
        not reconnect, and removes the node entries of lost managers.
      - Run it on all managers and workers in one play. A second run only completes the remaining steps.
    options:
      bring_nodes_back_host:
        description: A manager of the target swarm, if the inventory has several swarms.
        type: str
        default: ""
      bring_nodes_back_join:
        description:
          - Join the other hosts of the inventory.
          - With V(false), only running nodes reconnect. The report names the missing hosts, and the services that stay
            parked until C(bring_nodes_back) joins them.
        type: bool
        default: true
      bring_nodes_back_send_back:
        description:
          - Services whose tasks Swarm has moved away from their local data, to restart on the nodes with that data.
            What the tasks wrote on other nodes stays there. A pin to another node is replaced. It also starts the tasks
            with local data that their restart policy has left down.
        type: list
        elements: str
        default: []
        version_added: 1.1.0
      bring_nodes_back_worker_timeout:
        description:
          - Seconds to wait for workers to reconnect before they are rejoined. C(swarm_wait_timeout), if set,
            replaces the default of 90.
        type: int
        default: 90
      bring_nodes_back_return_timeout:
        description:
          - Seconds to wait for surviving managers to reconnect before they are rejoined.
        type: int
        default: 120
      bring_nodes_back_skip_start:
        description: Hosts whose existing swarm state is not started or unlocked.
        type: list
        elements: str
        default: []
      bring_nodes_back_before:
        description:
          - The swarm's earlier objects, for comparison in the report. The format is that of the inventory in an
            archive's manifest.
        type: dict
        default: {}
      bring_nodes_back_known:
        description:
          - Recent results of M(quorate.swarm.swarm_info), by host. A host that was in no swarm joins even if its state
            cannot be read again.
        type: dict
        default: {}
      bring_nodes_back_lost_managers:
        description:
          - Managers of the inventory to leave alone, by host name or address.
        type: list
        elements: str
        default: []
      bring_nodes_back_successors:
        description:
          - For each host, the IDs of the lost nodes that it replaces. Needed if the host's name or address differs from
            theirs. The host gets their labels and availability, and takes over restored volumes that are named after
            them.
          - If a label has different values on those nodes, the host's C(swarm_labels) must choose one.
        type: dict
        default: {}
      bring_nodes_back_settings:
        description:
          - The C(labels) and C(availability) of each host in O(bring_nodes_back_successors). They override the values
            that the host would inherit from the nodes that it replaces.
        type: dict
        default: {}
      bring_nodes_back_former:
        description:
          - Nodes that were already removed, so that a joining host of the same name inherits their labels and
            availability. Give the nodes as M(quorate.swarm.swarm_info) listed them.
        type: list
        elements: dict
        default: []
