---
- name: Repair a damaged swarm without a backup (quorate.swarm.repair)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'repair', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.repair
