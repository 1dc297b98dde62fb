---
- name: Recreate removed objects (quorate.swarm.bring_back)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'bring_back', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.bring_back
