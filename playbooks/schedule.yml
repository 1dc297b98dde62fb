---
- name: Schedule a playbook on a control host (quorate.swarm.schedule)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'schedule', named_by='schedule_host', default='localhost') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.schedule
