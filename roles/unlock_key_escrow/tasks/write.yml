---
- name: Check the configuration
  ansible.builtin.import_tasks: configured.yml

- name: Read the store of the task file
  ansible.builtin.include_tasks: read_store.yml
  vars:
    unlock_key_escrow_cluster_id: "{{ unlock_key_escrow_entry.cluster_id | default('') }}"
    unlock_key_escrow_fingerprint: ""
  when: __unlock_key_escrow_tasks is truthy

- name: Put the key into the escrow
  quorate.swarm.swarm_unlock_key_escrow:
    path: "{{ omit if __unlock_key_escrow_tasks else lookup('quorate.swarm.setting', 'swarm_escrow_file') }}"
    held: "{{ unlock_key_escrow_entries if __unlock_key_escrow_tasks else omit }}"
    vault_id: "{{ unlock_key_escrow_vault_id | default('') }}"
    entries: ["{{ unlock_key_escrow_entry }}"]
    cluster_id: "{{ unlock_key_escrow_entry.cluster_id | default('') }}"
    return_keys: true
  register: __unlock_key_escrow_wanted
  failed_when: false
  no_log: true

- name: Report why the key cannot be put into the escrow
  ansible.builtin.fail:
    msg: "{{ __unlock_key_escrow_wanted.msg }}"
  when: __unlock_key_escrow_wanted.entries is undefined

- name: Write the store of the task file
  ansible.builtin.include_tasks: write_store.yml
  vars:
    __unlock_key_escrow_written: "{{ __unlock_key_escrow_wanted.written[0] }}"
    unlock_key_escrow_cluster_id: "{{ __unlock_key_escrow_written.cluster_id }}"
  when:
    - __unlock_key_escrow_tasks is truthy
    - __unlock_key_escrow_wanted.written | length > 0
    - not ansible_check_mode

- name: Return the entries
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: "{{ __unlock_key_escrow_wanted.entries }}"
    __unlock_key_escrow_wanted: {}
  no_log: true
