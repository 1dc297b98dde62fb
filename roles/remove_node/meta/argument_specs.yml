---
argument_specs:
  main:
    short_description: Remove a running or lost node
    description:
      - Drains a node, demotes it if it is a manager and the quorum holds without it, makes its host leave, and removes
        it from the node list. If the host is unreachable, only the steps on a manager are performed.
      - Run it on all managers and workers in one play. Without O(remove_node_confirmed=true), it only shows the plan. A
        second run changes nothing.
    options:
      remove_node_node:
        description: The node, as inventory host, node ID or unique host name.
        type: str
        required: true
      remove_node_confirmed:
        description: Confirm the removal. Nothing is changed without confirmation.
        type: bool
        default: false
      remove_node_force:
        description:
          - Remove a running node whose host Ansible cannot reach. The host keeps running its containers and acts as a
            member until it leaves.
        type: bool
        default: false
      remove_node_allow_stranded:
        description: Remove the node even if that stops tasks which no other node can run.
        type: bool
        default: false
      remove_node_drain:
        description:
          - Drain the node first. With V(false) its tasks stop when it leaves, even those that no other node can run.
            Tasks with local data are protected either way.
        type: bool
        default: true
      remove_node_move_data:
        description:
          - Move services with local data off the node first, as the role C(move_data) does.
          - The variables of that role apply. O(remove_node_confirmed) confirms the moves too.
        type: bool
        default: false
        version_added: 1.1.0
      remove_node_archives_only:
        description:
          - Only move the archives of a former manager to a manager, and leave it in the swarm as a worker.
        type: bool
        default: false
        version_added: 2.0.0
