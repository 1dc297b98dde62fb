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
      at: "{{ lookup('quorate.swarm.setting', 'bring_back_at') }}"
      stop: "{{ lookup('quorate.swarm.setting', 'bring_back_stop') }}"
      allow_older_image: "{{ lookup('quorate.swarm.setting', 'bring_back_allow_older_image') }}"
      allow_other_swarm: "{{ lookup('quorate.swarm.setting', 'bring_back_allow_other_swarm') }}"

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: bring_back
    __swarm_first_info: __swarm_info
