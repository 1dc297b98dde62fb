---
- name: Back up the data of every swarm as a recovery point (quorate.swarm.backup_data)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'backup_data', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.backup_data
