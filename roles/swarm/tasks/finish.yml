---
# The last steps of a node operation, after hosts have joined or left. The planner's phase finish lists the node
# updates, and its phase report shows the result and any failures.
#   __swarm_operation       the operation's name
#   __swarm_finished_hosts  the hosts to inspect
- name: Inspect the hosts again
  quorate.swarm.swarm_info:
    gather: [nodes, identity]
  register: __swarm_now
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __swarm_finished_hosts

- name: Plan the node updates
  quorate.swarm.swarm_plan:
    operation: "{{ __swarm_operation }}"
    phase: finish
  register: __swarm_finish
  run_once: true

- name: Update the nodes
  quorate.swarm.swarm_node:
    node: "{{ __swarm_node.id }}"
    state: "{{ __swarm_node.state | default(omit) }}"
    force: "{{ __swarm_node.force | default(omit) }}"
    role: "{{ __swarm_node.role | default(omit) }}"
    availability: "{{ __swarm_node.availability | default(omit) }}"
    labels: "{{ __swarm_node.labels | default(omit) }}"
    shared_volumes: "{{ __swarm_node.shared_volumes | default(omit) }}"
  loop: "{{ __swarm_finish.nodes }}"
  loop_control:
    loop_var: __swarm_node
    label: "{{ __swarm_node.name }}"
  register: __swarm_changed
  delegate_to: "{{ __swarm_finish.host }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Read the final state of the swarm
  quorate.swarm.swarm_info:
    gather: [nodes]
  register: __swarm_end
  delegate_to: "{{ __swarm_finish.host }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Report
  quorate.swarm.swarm_plan:
    operation: "{{ __swarm_operation }}"
    phase: report
  run_once: true
