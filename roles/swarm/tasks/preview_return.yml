---
# Collects in __swarm_returning what bring_nodes_back.yml would do with the same variables, for the plan of a run that
# is not confirmed. It changes nothing.
- name: Inspect every host for the plan
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, workloads, volumes, storage]
    settle_timeout: 0
  register: __bring_nodes_back_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plan handles hosts that do not answer

- name: Look for parked services for the plan
  quorate.swarm.swarm_unpark:
  check_mode: true
  changed_when: false
  register: __swarm_parked
  delegate_to: "{{ __bring_nodes_back_host_fixed }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- without a quorum, none can be listed

- name: Look for nodes outside the gossip for the plan
  quorate.swarm.swarm_gossip:
  check_mode: true
  changed_when: false
  register: __swarm_peers
  delegate_to: "{{ __bring_nodes_back_host_fixed }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: Find out what bringing the nodes back would change
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: preview
  register: __swarm_returning
  run_once: true
