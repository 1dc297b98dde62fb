---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Recreate the missing objects
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: create
  vars:
    __swarm_operation: bring_back
    __swarm_creation:
      objects: "{{ lookup('quorate.swarm.setting', 'bring_back') }}"
      allow_other_swarm: "{{ lookup('quorate.swarm.setting', 'bring_back_allow_other_swarm') }}"

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: bring_back
    __swarm_first_info: __swarm_info
