---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Recreate the objects of the archive
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: create
  vars:
    __swarm_operation: replay
    __swarm_creation:
      objects: "{{ lookup('quorate.swarm.setting', 'replay_only') }}"
      everything: true
      allow_other_swarm: true
      but: "{{ lookup('quorate.swarm.setting', 'replay_except') }}"
      start: "{{ lookup('quorate.swarm.setting', 'replay_start') }}"
      with_data: true

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: replay
    __swarm_first_info: __swarm_info
