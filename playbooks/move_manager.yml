---
- name: Give managers raft addresses of their hosts, one at a time (quorate.swarm.move_manager)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'move_manager', workers=true) }}"
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.move_manager
