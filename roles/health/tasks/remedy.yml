---
- name: Plan the repair of unreachable managers
  quorate.swarm.swarm_plan:
    operation: health
    phase: remedy
  register: __health_remedy
  run_once: true

- name: Require confirmation for the tasks that are not modules of this collection
  ansible.builtin.fail:
    msg: Nothing was changed. Set health_confirmed to true to do it.
  run_once: true
  when:
    - __health_remedy.steps | length > 0
    - not __health_remedy.may_act

- name: Repair one manager at a time
  ansible.builtin.include_tasks: step.yml
  loop: "{{ __health_remedy.steps[inventory_hostname] | default([]) }}"
  loop_control:
    loop_var: __health_lost
    label: "{{ __health_lost.name }}"

# Only after all removals, because a promoted worker may try to join through any manager that it knows.
- name: Promote the replacements
  vars:
    __health_replaced: "{{ __health_remedy.steps[inventory_hostname] | default([]) | selectattr('replaces') | list }}"
  when: __health_replaced | length > 0
  block:
    - name: Read which managers were removed
      quorate.swarm.swarm_info:
        gather: []
      register: __health_now
      failed_when: __health_now.state != 'manager'

    - name: Promote a worker for each removed manager
      quorate.swarm.swarm_node:
        node: "{{ __health_lost.replacement }}"
        role: manager
      loop: "{{ __health_replaced }}"
      loop_control:
        loop_var: __health_lost
        label: "{{ __health_lost.name }}"
      when: __health_lost.node_id not in __health_now.managers | map(attribute='id') | list

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: health
    __swarm_is_confirmed: true
    __swarm_first_info: __health_info
  when: __health_remedy.steps | length > 0

- name: Check every swarm again
  ansible.builtin.include_tasks: judge.yml
  when: __health_remedy.steps | length > 0
