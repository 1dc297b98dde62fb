---
- name: Create again what was removed from a swarm (quorate.swarm.bring_back)
  hosts: >-
    {{ swarm_managers_group | default('swarm_managers') }}:{{ swarm_workers_group | default('swarm_workers') }}
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.bring_back
