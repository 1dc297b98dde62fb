---
- name: Plan the drains
  quorate.swarm.swarm_plan:
    operation: drain_managers
  register: __drain_managers_plan
  run_once: true

- name: Check that other nodes can run every service
  quorate.swarm.swarm_node: &drain
    node: "{{ __drain_managers_node.id }}"
    availability: drain
    avoid: "{{ __drain_managers_targets | map(attribute='id') }}"
    shared_volumes: "{{ __drain_managers_plan.shared[__drain_managers_node.id] }}"
    allow_stranded: "{{ lookup('quorate.swarm.setting', 'drain_managers_allow_stranded') }}"
  loop: "{{ __drain_managers_targets }}"
  loop_control: &each_node
    loop_var: __drain_managers_node
    label: "{{ __drain_managers_node.name }}"
  check_mode: true
  changed_when: false
  vars: &targets
    __drain_managers_targets: "{{ __drain_managers_plan.steps[inventory_hostname] | default([]) }}"

- name: Drain the managers through one of them
  quorate.swarm.swarm_node: *drain
  loop: "{{ __drain_managers_targets }}"
  loop_control: *each_node
  vars: *targets
  register: __drain_managers_drained

- name: Report the drains
  quorate.swarm.swarm_plan:
    operation: drain_managers
    phase: report
  register: __drain_managers_report
  run_once: true

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: drain_managers
    __swarm_first_info: __drain_managers_info

- name: Fail when any swarm was not drained
  ansible.builtin.fail:
    msg: "{{ __drain_managers_report.lines | join('\n') }}"
  when: __drain_managers_plan.left_out | length > 0
  run_once: true
