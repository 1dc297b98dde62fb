---
# Copies the unlock keys out of the store of a task file, which unlock_key_escrow_tasks named before release 2.0.
# Set swarm_escrow_file or swarm_escrow_program, and run:
#
#   ansible-playbook -i inventory migrate_escrow_tasks.yml -e task_file=~/escrow-tasks.yml --ask-vault-pass
#
# The old store is only read. Each manager copies what the task file returns for it into its own escrow.
- name: Copy the unlock keys of a task file into the escrow
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'rotate_unlock_key') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    swarm_unrelated_variables: [unlock_key_escrow_tasks] # it may still be set
    unlock_key_escrow_action: read
    unlock_key_escrow_fingerprint: ""
  tasks:
    - name: Read the ID of the swarm
      quorate.swarm.swarm_info:
        gather: [identity]
        settle_timeout: 0
      register: info
      ignore_unreachable: true
      failed_when: false # the store may not need it

    - name: Read the keys of all swarms, or of the one that was named
      ansible.builtin.include_tasks: "{{ task_file | expanduser | realpath }}"
      vars:
        unlock_key_escrow_cluster_id: "{{ cluster_id | default('') }}"

    - name: Read the keys of this swarm, if the store needs an ID
      ansible.builtin.include_tasks: "{{ task_file | expanduser | realpath }}"
      vars:
        unlock_key_escrow_cluster_id: >-
          {{ info.cluster.id | default('', true) or info.state_directory.cluster_id | default('', true) }}
      when:
        - unlock_key_escrow_entries | default([]) | length == 0
        - cluster_id is undefined
        - unlock_key_escrow_cluster_id is match('[a-z0-9]{25}$')

    - name: Check that the store has keys
      ansible.builtin.assert:
        that: unlock_key_escrow_entries | default([]) | length > 0
        fail_msg: "{{ task_file }} returned no key. If this swarm is lost, add -e cluster_id=ID."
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
