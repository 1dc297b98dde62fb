---
- name: List the chosen services
  quorate.swarm.swarm_rebalance:
    services: "{{ lookup('quorate.swarm.setting', 'rebalance_services') }}"
    labels: "{{ lookup('quorate.swarm.setting', 'rebalance_labels') }}"
    allow_empty_volumes: true
  check_mode: true
  changed_when: false
  register: __rebalance_chosen
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __rebalance_plan.steps

- name: Decide which data has to move
  quorate.swarm.swarm_plan:
    operation: rebalance
    phase: move_request
  register: __swarm_move_request
  run_once: true

- name: List the data of every node
  ansible.builtin.include_role:
    name: quorate.swarm.move_data
    tasks_from: look.yml

- name: Plan the moves
  ansible.builtin.include_role:
    name: quorate.swarm.move_data
    tasks_from: plan.yml

- name: Move the data
  ansible.builtin.include_role:
    name: quorate.swarm.move_data
    tasks_from: apply.yml

- name: Inspect the swarm again
  ansible.builtin.import_tasks: look.yml
