---
- name: Rebalance the services of each swarm
  quorate.swarm.swarm_rebalance:
    services: "{{ lookup('quorate.swarm.setting', 'rebalance_services') }}"
    labels: "{{ lookup('quorate.swarm.setting', 'rebalance_labels') }}"
    method: "{{ lookup('quorate.swarm.setting', 'rebalance_method') }}"
    minimum_moves: "{{ lookup('quorate.swarm.setting', 'rebalance_minimum_moves') }}"
    anonymous_volumes: "{{ __rebalance_plan.anonymous_volumes }}"
  register: __rebalance_outcome
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end, with the other swarms
  when: inventory_hostname in __rebalance_plan.steps

- name: Report the result for each swarm
  quorate.swarm.swarm_plan:
    operation: rebalance
    phase: report
  run_once: true

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: rebalance
    __swarm_first_info: __rebalance_info
