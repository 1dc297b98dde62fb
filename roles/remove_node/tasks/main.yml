---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Inspect the swarm
  ansible.builtin.import_tasks: look.yml

# From this plan on, all hosts have the settings of the node's swarm, and so agree on remove_node_move_data.
- name: Find the node
  quorate.swarm.swarm_plan:
    operation: remove_node
    phase: move_request
  register: __swarm_move_request
  run_once: true

- name: Move local data first
  ansible.builtin.include_tasks: move_data.yml
  when: lookup('quorate.swarm.setting', 'remove_node_move_data') | bool

# In check mode the data has not moved, so these tasks would refuse.
- name: Remove the node
  ansible.builtin.import_tasks: remove.yml
  when: >-
    not (ansible_check_mode and lookup('quorate.swarm.setting', 'remove_node_move_data') | bool
    and __swarm_moves.moves | length > 0)
