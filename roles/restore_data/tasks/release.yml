---
- name: Wait until no container uses the network storage
  quorate.swarm.swarm_data_restore:
    state: released
    data: "{{ __restore_data_plan.network[inventory_hostname] }}"
  register: __restore_data_released
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next task names the obstacles of all hosts
  when: inventory_hostname in __restore_data_plan.network

- name: Check that every node has released the network storage
  quorate.swarm.swarm_plan:
    operation: restore_data
    phase: released
  run_once: true
