---
- name: Create a swarm from the inventory (quorate.swarm.bootstrap)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'bootstrap', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.bootstrap
