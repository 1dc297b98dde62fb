---
- name: List archives and recovery points (quorate.swarm.list_backups)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'list_backups') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.list_backups
