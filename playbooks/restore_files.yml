---
- name: List or restore files of a recovery point (quorate.swarm.restore_files)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'restore_files', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.restore_files
