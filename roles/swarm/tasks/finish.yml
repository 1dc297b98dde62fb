---
# The last steps of a node operation, after hosts have joined or left. The planner's phase finish lists the node
# updates, and its phase report shows the result and any failures.
#   swarm_operation  the operation's name
#   swarm_hosts      the hosts to inspect
- name: Inspect the hosts again
  quorate.swarm.swarm_info:
    gather: [nodes, identity]
  register: __swarm_now
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in swarm_hosts

- name: Plan the node updates
  quorate.swarm.swarm_plan:
    operation: "{{ swarm_operation }}"
    phase: finish
  register: __swarm_finish
  run_once: true

- name: Update the nodes
  quorate.swarm.swarm_node:
    node: "{{ item.id }}"
    state: "{{ item.state | default(omit) }}"
    force: "{{ item.force | default(omit) }}"
    role: "{{ item.role | default(omit) }}"
    availability: "{{ item.availability | default(omit) }}"
    labels: "{{ item.labels | default(omit) }}"
    shared_volumes: "{{ item.shared_volumes | default(omit) }}"
  loop: "{{ __swarm_finish.nodes }}"
  loop_control:
    label: "{{ item.name }}"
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
    operation: "{{ swarm_operation }}"
    phase: report
  run_once: true
