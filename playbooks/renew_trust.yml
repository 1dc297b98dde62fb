---
- name: Renew the root CA, the join tokens and the unlock key of every swarm (quorate.swarm.renew_trust)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'renew_trust', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.renew_trust
