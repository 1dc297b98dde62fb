---
- name: Write a report on every swarm (quorate.swarm.report)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'report', workers=true) }}"
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.report
