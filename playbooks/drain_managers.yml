---
- name: Drain the managers (quorate.swarm.drain_managers)
  hosts: >-
    {{ lookup('quorate.swarm.play_hosts', 'drain_managers', workers=drain_managers_move_data | default(false) | bool) }}
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.drain_managers
