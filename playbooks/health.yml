---
- name: Check the health of every swarm (quorate.swarm.health)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'health', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.health
