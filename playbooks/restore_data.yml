---
- name: Restore data of a running swarm from a recovery point (quorate.swarm.restore_data)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'restore_data', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.restore_data
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
