---
- name: List archives and recovery points (quorate.swarm.list_backups)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'list_backups') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.list_backups
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
