---
- name: Back up one manager of every swarm (quorate.swarm.backup)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.backup
