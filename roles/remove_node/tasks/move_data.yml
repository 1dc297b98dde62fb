---
- name: List the data of every node
  ansible.builtin.include_role:
    name: quorate.swarm.move_data
    tasks_from: look.yml

- name: Plan the moves
  ansible.builtin.include_role:
    name: quorate.swarm.move_data
    tasks_from: plan.yml

- name: Check the removal before any data moves
  quorate.swarm.swarm_plan:
    operation: remove_node
    phase: before_move
  run_once: true

- name: Move the data
  ansible.builtin.include_role:
    name: quorate.swarm.move_data
    tasks_from: apply.yml
  vars:
    __move_data_confirmed_fixed: "{{ lookup('quorate.swarm.setting', 'remove_node_confirmed') }}"

- name: Inspect the swarm again
  ansible.builtin.import_tasks: look.yml
