---
- name: List the hosts outside the play that are reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: >- # noqa var-naming[no-role-prefix]
      {{ (groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), [])
          + groups.get(lookup('quorate.swarm.setting', 'swarm_workers_group'), []))
         | reject('in', ansible_play_batch) | unique | list
         if ansible_limit is not defined and ansible_play_batch | length == 1
         and (ansible_play_hosts_all | length == 1 or ansible_play_hosts | length > 1) else [] }}
  run_once: true

- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, workloads, volumes, start]
  register: __move_manager_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Inspect the hosts outside the play
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: delegated/look.yml
  when: __swarm_delegates | length > 0

- name: Select the managers to move
  quorate.swarm.swarm_plan:
    operation: move_manager
    seen: [__move_manager_info]
  register: __move_manager_plan
  run_once: true

- name: Move one manager at a time
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: move
  vars:
    swarm_moved_host: "{{ __move_manager_host }}"
  loop: "{{ __move_manager_plan.moves }}"
  loop_control:
    loop_var: __move_manager_host
  when: not ansible_check_mode
