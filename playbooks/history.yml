---
- name: List the changes in every swarm (quorate.swarm.history)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'history') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.history
