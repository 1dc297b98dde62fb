---
- name: Change the raft addresses of managers (quorate.swarm.move_manager)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'move_manager', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.move_manager
