---
- name: Recreate an archive's objects in another swarm (quorate.swarm.replay)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'replay', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.replay
