---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Read the recovery point
  quorate.swarm.swarm_recovery_point:
    step: read
    with_retired: true
    requested: ["{{ lookup('quorate.swarm.setting', 'restore_files_source') }}"]
  register: __restore_files_point
  run_once: true

- name: Choose the copy and its destination
  quorate.swarm.swarm_plan:
    operation: restore_files
  register: __restore_files_plan
  run_once: true

- name: List the files
  quorate.swarm.swarm_data_files_info:
    snapshot: "{{ __restore_files_plan.chosen.snapshot }}"
    entry: "{{ __restore_files_plan.chosen.entry }}"
    paths: "{{ __restore_files_plan.paths }}"
    max_entries: "{{ lookup('quorate.swarm.setting', 'restore_files_max_entries') }}"
  delegate_to: localhost
  become: false
  register: __restore_files_listed
  run_once: true
  ignore_errors: true # noqa ignore-errors -- the report adds why a path is missing
  when: __restore_files_plan.action == 'list'

- name: Restore the files
  quorate.swarm.swarm_data_extract:
    snapshots: "{{ __restore_files_plan.extract.snapshots }}"
    images: "{{ __restore_files_plan.extract.images }}"
    name: "{{ __restore_files_plan.extract.name }}"
    directory: "{{ __restore_files_plan.extract.directory or omit }}"
    live_paths: "{{ __restore_files_plan.extract.live_paths }}"
    paths: "{{ __restore_files_plan.paths }}"
  delegate_to: "{{ __restore_files_plan.extract.host | default('localhost') }}"
  become: "{{ false if __restore_files_plan.extract.is_controller | default(true) else omit }}"
  register: __restore_files_extracted
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: __restore_files_plan.action == 'extract'

- name: Report
  quorate.swarm.swarm_plan:
    operation: restore_files
    phase: report
  register: restore_files_result
  run_once: true

- name: Fail when the files were not listed or restored
  ansible.builtin.fail:
    msg: "{{ restore_files_result.failures | join('\n') }}"
  when: restore_files_result.failures | length > 0
  run_once: true
