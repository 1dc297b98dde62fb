---
- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity]
    settle_timeout: 0
  register: __verify_backup_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that only verifies archives needs no Docker

- name: Ask the managers which hosts are workers
  quorate.swarm.swarm_info:
    gather: [nodes]
    settle_timeout: 0
  vars:
    __verify_backup_group: "{{ groups[lookup('quorate.swarm.setting', 'swarm_managers_group')] | default([]) }}"
  loop: >-
    {{ __verify_backup_group | reject('in', ansible_play_hosts) | list
       if lookup('quorate.swarm.setting', 'verify_backup_host') or inventory_hostname not in __verify_backup_group
       else [] }}
  loop_control:
    loop_var: __verify_backup_manager
  delegate_to: "{{ __verify_backup_manager | default(inventory_hostname) }}"
  register: __verify_backup_managers
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a backup can be verified after the loss of its swarm

- name: Decide what to verify
  quorate.swarm.swarm_plan:
    operation: verify_backup
    phase: subjects
  register: __verify_backup_subjects
  run_once: true

- name: Read the recovery points
  quorate.swarm.swarm_recovery_point:
    step: read_each
    cluster_ids: "{{ __verify_backup_subjects.readers[inventory_hostname] }}"
  register: __verify_backup_points
  throttle: 1 # several swarms may share the repository
  ignore_errors: true # noqa ignore-errors -- the plan reports it, and goes on with the other swarms
  when: inventory_hostname in __verify_backup_subjects.readers

- name: List the archives
  quorate.swarm.swarm_archive_fetch:
    archive: "" # none, but their names
  delegate_to: "{{ lookup('quorate.swarm.setting', 'swarm_archive_on', default='') or inventory_hostname }}"
  register: __verify_backup_listed
  when: inventory_hostname in __verify_backup_subjects.listing

- name: Select the archives
  quorate.swarm.swarm_plan:
    operation: verify_backup
  register: __verify_backup_plan
  run_once: true

- name: Reset the results
  ansible.builtin.set_fact:
    __verify_backup_found: {results: []} # in the form of a registered loop

- name: Verify each archive
  ansible.builtin.include_tasks: one.yml
  loop: "{{ __verify_backup_plan.steps[inventory_hostname] }}"
  loop_control:
    loop_var: __swarm_fetched

- name: Restore the data into scratch volumes, and check it
  quorate.swarm.swarm_data_verify:
    snapshots: "{{ __verify_backup_plan.data[inventory_hostname][__verify_backup_swarm].snapshots }}"
    images: "{{ __verify_backup_plan.data[inventory_hostname][__verify_backup_swarm].images }}"
    trials: "{{ __verify_backup_plan.data[inventory_hostname][__verify_backup_swarm].trials }}"
  loop: "{{ __verify_backup_plan.data[inventory_hostname] | list }}"
  loop_control:
    loop_var: __verify_backup_swarm
  register: __verify_backup_tried
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report names what was not verified

- name: Read the next part of the whole repository
  quorate.swarm.swarm_recovery_point:
    step: read_part
    parts: "{{ __verify_backup_subjects.parts[inventory_hostname] }}"
  register: __verify_backup_part
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __verify_backup_subjects.parts

- name: Collect the results of the data
  quorate.swarm.swarm_plan:
    operation: verify_backup
    phase: records
  register: __verify_backup_records
  run_once: true
  when: __verify_backup_subjects.readers | length > 0

- name: Record the results in the repository
  quorate.swarm.swarm_recovery_point:
    step: record
    records: "{{ __verify_backup_records.records[inventory_hostname] }}"
    cluster_ids: "{{ __verify_backup_records.cluster_ids[inventory_hostname] }}"
  register: __verify_backup_recorded
  throttle: 1
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __verify_backup_records.records | default({})

- name: Report which archives are good
  quorate.swarm.swarm_plan:
    operation: verify_backup
    phase: report
  register: verify_backup_result
  run_once: true

- name: Write the metrics
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: metrics
  vars:
    __swarm_metrics_places: "{{ verify_backup_result.metrics_places }}"
  when: verify_backup_result.metrics | length > 0
  run_once: true

- name: Fail when a backup is not good
  ansible.builtin.fail:
    msg: "{{ verify_backup_result.failures | join('\n') }}"
  when: verify_backup_result.failures | length > 0
  run_once: true
