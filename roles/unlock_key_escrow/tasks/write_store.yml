---
- name: Pass all entries of the swarm to the task file
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: "{{ __unlock_key_escrow_wanted.entries }}"
  no_log: true

- name: Run the task file to write the store
  ansible.builtin.include_tasks: "{{ unlock_key_escrow_tasks | expanduser | realpath }}"
  vars:
    unlock_key_escrow_action: write
    unlock_key_escrow_fingerprint: "{{ __unlock_key_escrow_written.fingerprint }}"
    unlock_key_escrow_entry: "{{ __unlock_key_escrow_written }}"

- name: Read the store back
  ansible.builtin.include_tasks: read_store.yml
  vars:
    unlock_key_escrow_fingerprint: ""

- name: Check that the store has the key
  ansible.builtin.fail:
    msg: >-
      Could not put the key {{ __unlock_key_escrow_written.fingerprint }} into the escrow:
      {{ unlock_key_escrow_tasks }} ran, but does not read the same entry back.
  when: __unlock_key_escrow_written not in unlock_key_escrow_entries
