---
- name: Remove a node from its swarm (quorate.swarm.remove_node)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'remove_node', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.remove_node
