---
- name: Create all that an archive has in another swarm (quorate.swarm.replay)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'replay', workers=true) }}"
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.replay
