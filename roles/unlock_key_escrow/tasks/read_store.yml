---
- name: Forget the keys that were read before
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: []

- name: Run the task file to read the store
  ansible.builtin.include_tasks: "{{ unlock_key_escrow_tasks | expanduser | realpath }}"
  vars:
    unlock_key_escrow_action: read
  when: __unlock_key_escrow_tasks is truthy

- name: Read the escrow
  quorate.swarm.swarm_unlock_key_escrow:
    path: "{{ omit if __unlock_key_escrow_tasks else lookup('quorate.swarm.setting', 'swarm_escrow_file') }}"
    held: "{{ unlock_key_escrow_entries if __unlock_key_escrow_tasks else omit }}"
    cluster_id: "{{ unlock_key_escrow_cluster_id }}"
    fingerprint: "{{ unlock_key_escrow_fingerprint }}"
    return_keys: true
  register: __unlock_key_escrow_answer
  failed_when: false
  no_log: true

- name: Report why the escrow cannot be read
  ansible.builtin.fail:
    msg: "{{ __unlock_key_escrow_answer.msg }}"
  when: __unlock_key_escrow_answer.entries is undefined

- name: Return the entries
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: "{{ __unlock_key_escrow_answer.entries }}"
    __unlock_key_escrow_answer: {}
  no_log: true
