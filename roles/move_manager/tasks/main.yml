---
- name: Look at every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, workloads, volumes, start]
  register: __move_manager_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- whether that is an obstacle, the plan says

- name: Decide which managers move
  quorate.swarm.swarm_plan:
    operation: move_manager
    seen: [__move_manager_info]
  register: __move_manager_plan
  run_once: true

- name: Move one after the other
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: move
  vars:
    move_manager_hosts: ["{{ __move_manager_host }}"] # noqa var-naming[no-role-prefix] -- an option of the plan
  loop: "{{ __move_manager_plan.moves }}"
  loop_control:
    loop_var: __move_manager_host
  when: not ansible_check_mode
