---
- name: Recreate the missing objects
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: create
  vars:
    swarm_operation: bring_back
    swarm_creation:
      objects: "{{ bring_back }}"
      allow_other_swarm: "{{ bring_back_allow_other_swarm }}"
