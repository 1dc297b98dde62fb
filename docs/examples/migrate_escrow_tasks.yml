---
# Copies the unlock keys out of the store of a task file, which unlock_key_escrow_tasks named before release 2.0.
# Set swarm_escrow_file or swarm_escrow_program, and run:
#
#   ansible-playbook -i inventory migrate_escrow_tasks.yml -e task_file=~/escrow-tasks.yml --ask-vault-pass
#
# The old store is only read. If the task file needs a cluster ID, run this for each swarm with -e cluster_id=ID.
- name: Copy the unlock keys of a task file into the escrow
  hosts: "{{ swarm_managers_group | default('swarm_managers') }}"
  strategy: linear
  gather_facts: false
  run_once: true
  vars:
    swarm_unrelated_variables: [unlock_key_escrow_tasks] # it may still be set
  tasks:
    - name: Read the store
      ansible.builtin.include_tasks: "{{ task_file | expanduser | realpath }}"
      vars:
        unlock_key_escrow_action: read
        unlock_key_escrow_cluster_id: "{{ cluster_id | default('') }}"
        unlock_key_escrow_fingerprint: ""

    - name: Check that the store has keys
      ansible.builtin.assert:
        that: unlock_key_escrow_entries | default([]) | length > 0
        fail_msg: "{{ task_file }} returned no key. If it reads one swarm at a time, add -e cluster_id=ID."
        quiet: true

    - name: Import the keys with their history
      quorate.swarm.swarm_escrow:
        entries: "{{ unlock_key_escrow_entries }}"
      register: imported
      failed_when: false
      no_log: true

    - name: Report why the keys were not imported
      ansible.builtin.fail:
        msg: "{{ imported.msg }}"
      when: imported.entries is undefined

    - name: List the keys of the escrow
      ansible.builtin.debug:
        var: imported.entries
