---
- name: Rejoin managers and workers to their swarm (quorate.swarm.bring_nodes_back)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'bring_nodes_back', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.bring_nodes_back
