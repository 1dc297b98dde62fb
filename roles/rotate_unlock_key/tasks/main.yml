---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

# The steps are in roles/swarm/tasks/rotate.yml, because other roles rotate the key too.
- name: Rotate the key of every swarm
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: rotate
  vars:
    __swarm_also_gathered: [applications, overlay] # noqa var-naming[no-role-prefix]

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: rotate_unlock_key
    __swarm_first_info: __rotate_unlock_key_info
