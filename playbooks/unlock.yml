---
- name: Unlock all locked managers of every swarm (quorate.swarm.unlock)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'unlock') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.unlock
