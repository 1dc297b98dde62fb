---
- name: Install the libraries and programs that the hosts need (quorate.swarm.prepare)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'prepare', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.prepare
