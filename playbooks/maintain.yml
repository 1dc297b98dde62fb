---
- name: Run rolling maintenance on every swarm (quorate.swarm.maintain)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'maintain', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.maintain
