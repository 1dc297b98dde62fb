---
- name: Restore data of a running swarm from a recovery point (quorate.swarm.restore_data)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'restore_data', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.restore_data
