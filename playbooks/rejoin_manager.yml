---
- name: Rejoin a manager with fresh state (quorate.swarm.rejoin_manager)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'rejoin_manager') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.rejoin_manager
