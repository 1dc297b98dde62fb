---
- name: Drain the managers (quorate.swarm.drain_managers)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'drain_managers') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.drain_managers
