---
- name: Inspect the swarm
  ansible.builtin.import_tasks: look.yml

- name: Move local data first
  ansible.builtin.include_tasks: move_data.yml
  when: remove_node_move_data | bool

# In check mode the data has not moved, so these tasks would refuse.
- name: Remove the node
  ansible.builtin.import_tasks: remove.yml
  when: not (ansible_check_mode and remove_node_move_data | bool and __swarm_moves.moves | length > 0)
