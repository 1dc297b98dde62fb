---
- name: Restore a lost swarm from an archive (quorate.swarm.restore)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'restore', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.restore
