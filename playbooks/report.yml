---
- name: Write a report on every swarm (quorate.swarm.report)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'report', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.report
