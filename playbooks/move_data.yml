---
- name: Move services to other nodes with their data (quorate.swarm.move_data)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'move_data', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.move_data
