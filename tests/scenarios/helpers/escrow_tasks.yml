---
# A store for unlock_key_escrow_tasks: one file for each swarm in store_directory, with at most store_capacity keys.
- name: Read the file
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: >-
      {{ (lookup('ansible.builtin.file', store_file) | from_json) if store_file is file else [] }}
  vars:
    store_file: "{{ store_directory }}/{{ unlock_key_escrow_cluster_id }}"
  when: unlock_key_escrow_action == 'read'
  no_log: true

- name: Refuse too many keys
  ansible.builtin.fail:
    msg: the store is full
  when: unlock_key_escrow_entries | length > store_capacity | default(99)

- name: Write the file
  ansible.builtin.copy:
    content: "{{ unlock_key_escrow_entries | to_json }}"
    dest: "{{ store_directory }}/{{ unlock_key_escrow_entry.cluster_id }}"
    mode: "0600"
  delegate_to: localhost
  vars:
    ansible_become: false
  when: unlock_key_escrow_action == 'write'
  no_log: true
