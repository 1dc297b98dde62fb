---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Inspect the swarm
  ansible.builtin.import_tasks: look.yml

- name: Check the options
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: request
  register: __swarm_move_request
  run_once: true

- name: Plan the moves
  ansible.builtin.import_tasks: plan.yml

- name: Carry out the plan
  ansible.builtin.import_tasks: apply.yml
