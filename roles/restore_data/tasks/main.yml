---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: List the services, and the volumes of every node
  quorate.swarm.swarm_info:
    gather: [nodes, identity, workloads, data, applications, overlay]
  register: __restore_data_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the node with the lost data cannot answer

- name: Check the options
  quorate.swarm.swarm_plan:
    operation: restore_data
    phase: begin
  register: __restore_data_begin
  run_once: true

- name: Look for what an unfinished restore has left
  quorate.swarm.swarm_data_restore:
    state: listed
    data: "{{ __restore_data_begin.steps[inventory_hostname] }}"
    run: "{{ __restore_data_begin.run }}"
  register: __restore_data_staged
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __restore_data_begin.steps

- name: Restore the data, or cancel the restore
  ansible.builtin.include_tasks: "{{ 'cancel.yml' if __restore_data_begin.cancels else 'restore.yml' }}"
