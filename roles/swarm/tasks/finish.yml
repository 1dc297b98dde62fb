---
# The end of an operation on nodes. Its plan has two more phases for it: finish says what the nodes should be now that
# hosts have joined or left, and report says what became of it all, and fails where something did.
#   swarm_operation  its name
#   swarm_hosts      the hosts that are looked at
#   swarm_seen       what it has registered, for its plan
- name: Look again
  quorate.swarm.swarm_info:
    gather: [nodes, identity]
  register: __swarm_now
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- it is a reason in the plan
  when: inventory_hostname in swarm_hosts

- name: Decide what the nodes should be
  quorate.swarm.swarm_plan:
    operation: "{{ swarm_operation }}"
    phase: finish
    seen: "{{ swarm_seen + ['__swarm_joined', '__swarm_now'] }}"
  register: __swarm_finish
  run_once: true

- name: Change the nodes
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
  ignore_errors: true # noqa ignore-errors -- the report has it

- name: Find out how the swarm is now
  quorate.swarm.swarm_info:
    gather: [nodes]
  register: __swarm_end
  delegate_to: "{{ __swarm_finish.host }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report has it

- name: Report
  quorate.swarm.swarm_plan:
    operation: "{{ swarm_operation }}"
    phase: report
    seen: "{{ swarm_seen + ['__swarm_joined', '__swarm_now', '__swarm_changed', '__swarm_end',
                            '__swarm_replaced', '__swarm_released'] }}"
  run_once: true
