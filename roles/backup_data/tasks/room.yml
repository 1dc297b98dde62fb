---
- name: Measure the new data of each node
  quorate.swarm.swarm_data_backup:
    groups: "{{ __backup_data_transfers.steps[inventory_hostname].groups }}"
    private_paths: "{{ __backup_data_transfers.steps[inventory_hostname].private_paths }}"
    only_measure: true
    run: "{{ __backup_data_plan.run }}"
  check_mode: true
  register: __backup_data_measured
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the backup of this node reports the cause
  when: inventory_hostname in __backup_data_transfers.measuring

- name: Give each node its share of the free space
  quorate.swarm.swarm_plan:
    operation: backup_data
    phase: transfers
  register: __backup_data_transfers
  run_once: true
