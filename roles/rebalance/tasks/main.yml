---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Inspect the swarm
  ansible.builtin.import_tasks: look.yml

- name: Choose a manager of each swarm
  quorate.swarm.swarm_plan:
    operation: rebalance
  register: __rebalance_plan
  run_once: true

- name: Move local data first
  ansible.builtin.include_tasks: move_data.yml
  when: lookup('quorate.swarm.setting', 'rebalance_move_data') | bool

# In check mode the data has not moved, so these tasks would refuse.
- name: Rebalance the services
  ansible.builtin.import_tasks: rebalance.yml
  when: >-
    not (ansible_check_mode and lookup('quorate.swarm.setting', 'rebalance_move_data') | bool
    and __swarm_moves.moves | length > 0)
