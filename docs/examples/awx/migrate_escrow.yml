---
# Run it once for each credential of the type "Unlock keys of a Docker Swarm"; see README.md.
- name: Copy the unlock keys of one swarm's credential into the escrow
  hosts: localhost
  connection: local
  strategy: linear
  gather_facts: false
  vars:
    swarm_escrow_program: "{{ playbook_dir }}/escrow.py"
    unlock_key_escrow_tasks: ""
  tasks:
    - name: Check that the job has the credential to copy
      ansible.builtin.assert:
        that: quorate_awx_entries is defined
        fail_msg: Add a credential of the type "Unlock keys of a Docker Swarm" to this job.

    - name: Import the keys with their history
      quorate.swarm.swarm_escrow:
        entries: "{{ quorate_awx_entries | from_json }}"
      register: imported
      failed_when: false
      no_log: true

    - name: Report why the keys were not imported
      ansible.builtin.fail:
        msg: "{{ imported.msg }}"
      when: imported.entries is undefined
