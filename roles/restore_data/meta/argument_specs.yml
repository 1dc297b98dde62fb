---
argument_specs:
  main:
    short_description: Restore volumes, services or stacks of a running swarm from a recovery point
    description:
      - Downloads the data of C(swarm_recovery_point), by default the latest complete one. Then it stops the services
        that use it, sets their current data aside, and starts each task on the node with its data.
      - Run it on all hosts of one swarm. It only prints the plan unless O(restore_data_confirmed=true).
    options:
      restore_data:
        description:
          - The data to restore, as comma-separated C(volume/NAME), C(service/NAME), C(stack/NAME), host paths of bind
            mounts, or V(all).
        type: list
        elements: str
        required: true
      restore_data_nodes:
        description:
          - Maps nodes of the recovery point to the hosts that get their data, such as V(worker1=worker2). The host
            V(none) leaves the data of a node out.
          - Other data goes to the node on which its task runs now, or else to the node that had it.
        type: dict
        default: {}
      restore_data_confirmed:
        description: Apply the plan. Without this, the role only prints it.
        type: bool
        default: false
