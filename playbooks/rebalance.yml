---
- name: Rebalance unevenly spread services (quorate.swarm.rebalance)
  hosts: >-
    {{ lookup('quorate.swarm.play_hosts', 'rebalance', workers=rebalance_move_data | default(false) | bool) }}
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.rebalance
