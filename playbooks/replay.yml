---
- name: Create all that an archive has in another swarm (quorate.swarm.replay)
  hosts: >-
    {{ swarm_managers_group | default('swarm_managers') }}:{{ swarm_workers_group | default('swarm_workers') }}
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.replay
