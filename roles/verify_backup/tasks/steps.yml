---
- name: Decide what to verify
  quorate.swarm.swarm_plan:
    operation: verify_backup
    phase: subjects
  register: __verify_backup_subjects
  run_once: true

- name: Read the recovery points
  quorate.swarm.swarm_recovery_point:
    step: read_each
  register: __verify_backup_points
  run_once: true
  when: __verify_backup_subjects.points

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
    snapshots: "{{ __verify_backup_plan.data[__verify_backup_swarm].snapshots }}"
    images: "{{ __verify_backup_plan.data[__verify_backup_swarm].images }}"
    trials: "{{ __verify_backup_plan.data[__verify_backup_swarm].trials }}"
  loop: "{{ __verify_backup_plan.data | list }}"
  loop_control:
    loop_var: __verify_backup_swarm
  register: __verify_backup_tried
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report names what was not verified

- name: Read the next part of the whole repository
  quorate.swarm.swarm_recovery_point:
    step: read_part
    parts: "{{ __verify_backup_subjects.parts }}"
  register: __verify_backup_part
  run_once: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: __verify_backup_subjects.parts != 0

- name: Collect the results of the data
  quorate.swarm.swarm_plan:
    operation: verify_backup
    phase: records
  register: __verify_backup_records
  run_once: true
  when: __verify_backup_points.chosen is defined

- name: Record the results in the repository
  quorate.swarm.swarm_recovery_point:
    step: record
    records: "{{ __verify_backup_records.records }}"
    cluster_ids: "{{ __verify_backup_records.cluster_ids }}"
  register: __verify_backup_recorded
  run_once: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: __verify_backup_points.chosen is defined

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
