---
# The reading part of a task file for unlock_key_escrow_tasks: one file for each swarm in store_directory.
- name: Read the file
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: >-
      {{ (lookup('ansible.builtin.file', store_file) | from_json) if store_file is file else [] }}
  vars:
    store_file: "{{ store_directory }}/{{ unlock_key_escrow_cluster_id }}"
  when: unlock_key_escrow_action == 'read'
  no_log: true
