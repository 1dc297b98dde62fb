---
- name: List or remove recovery points (quorate.swarm.remove_points)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'remove_points') }}"
  strategy: linear
  gather_facts: false
  roles:
    - role: quorate.swarm.remove_points
