---
- name: Recover a swarm that has lost its quorum (quorate.swarm.recover_quorum)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'recover_quorum', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.recover_quorum
