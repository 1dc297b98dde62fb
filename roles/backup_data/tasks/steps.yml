---
- name: List the services, and the volumes of every node
  quorate.swarm.swarm_info:
    gather: [nodes, identity, workloads, data, applications, overlay, engine_setup]
  register: __backup_data_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a node that cannot answer is named at the end

- name: Select the data
  quorate.swarm.swarm_plan:
    operation: backup_data
  register: __backup_data_plan
  run_once: true

- name: Look for the selected paths that no task mounts
  quorate.swarm.swarm_storage_info:
    paths: "{{ __backup_data_plan.searches[inventory_hostname] }}"
  register: __backup_data_searched
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- data that was not found is named at the end
  when: inventory_hostname in __backup_data_plan.searches

- name: Open the repository
  quorate.swarm.swarm_recovery_point:
    step: prepare
    cluster_ids: ["{{ __backup_data_plan.managers[inventory_hostname] }}"]
    hosts: "{{ __backup_data_plan.uploading[inventory_hostname] }}"
    swarms: "{{ __backup_data_plan.managers | map('extract', hostvars, ['__backup_data_info', 'cluster']) | list }}"
  register: __backup_data_opened
  throttle: 1 # several swarms may share it
  ignore_errors: true # noqa ignore-errors -- reported at the end, with the other swarms
  when: inventory_hostname in __backup_data_plan.managers

- name: Compare the data with that of the earlier points
  quorate.swarm.swarm_plan:
    operation: backup_data
    phase: transfers
  register: __backup_data_transfers
  run_once: true

- name: Divide the free space of the repository among the new data
  ansible.builtin.include_tasks: room.yml
  when: __backup_data_transfers.measuring | length > 0
  run_once: "{{ not __backup_data_transfers.measuring | default([]) }}" # skip once, not once per host

- name: Archive the swarm state
  quorate.swarm.swarm_backup:
    method: hot
    directory: "{{ __backup_data_plan.directories[inventory_hostname] }}"
    keep: 1
    escrow_cluster_id: "{{ __backup_data_plan.managers[inventory_hostname] }}"
  register: __backup_data_archived
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when:
    - inventory_hostname in __backup_data_plan.managers
    - __backup_data_opened is success

- name: Fetch the archive to the controller
  quorate.swarm.swarm_archive_fetch:
    archive: "{{ __backup_data_archived.archive }}"
    to: localhost
  register: __backup_data_fetched
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: __backup_data_archived.archive is defined

- name: Copy and upload the data of each node
  quorate.swarm.swarm_data_backup:
    groups: "{{ __backup_data_transfers.steps[inventory_hostname].groups }}"
    hooks: "{{ __backup_data_transfers.steps[inventory_hostname].hooks }}"
    images: "{{ __backup_data_transfers.steps[inventory_hostname].images }}"
    optional_images: "{{ __backup_data_transfers.steps[inventory_hostname].optional_images }}"
    optional_paths: "{{ __backup_data_transfers.steps[inventory_hostname].optional_paths }}"
    extra_images: "{{ __backup_data_transfers.steps[inventory_hostname].extra_images }}"
    image_snapshots: "{{ __backup_data_transfers.steps[inventory_hostname].image_snapshots }}"
    store: "{{ __backup_data_transfers.steps[inventory_hostname].store }}"
    tags: "{{ __backup_data_transfers.steps[inventory_hostname].tags }}"
    private_paths: "{{ __backup_data_transfers.steps[inventory_hostname].private_paths }}"
    time_limit: "{{ lookup('quorate.swarm.setting', 'backup_data_time_limit') }}"
    pause_limit: "{{ lookup('quorate.swarm.setting', 'backup_data_pause_limit') }}"
    full_copy: "{{ lookup('quorate.swarm.setting', 'backup_data_full_copy') }}"
    reread_days: "{{ lookup('quorate.swarm.setting', 'backup_data_reread_days') }}"
    run: "{{ __backup_data_plan.run }}"
  register: __backup_data_saved
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __backup_data_transfers.steps

- name: Assemble the manifests
  quorate.swarm.swarm_plan:
    operation: backup_data
    phase: manifests
  register: __backup_data_manifests
  run_once: true

- name: Store the recovery point, and apply retention
  quorate.swarm.swarm_recovery_point:
    step: store
    manifest: "{{ __backup_data_manifests.steps[inventory_hostname] }}"
    archive: "{{ __backup_data_fetched.path | default('') }}"
    sheet: "{{ __backup_data_manifests.sheets[inventory_hostname] | default(omit) }}"
  register: __backup_data_stored
  throttle: 1
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __backup_data_manifests.steps

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: backup_data
    __swarm_first_info: __backup_data_info

- name: Bring the copies of the repository up to date
  quorate.swarm.swarm_recovery_point:
    step: copy
    manifest: "{{ __backup_data_manifests.steps[inventory_hostname] }}"
    sheet: "{{ __backup_data_manifests.sheets[inventory_hostname] | default(omit) }}"
    readiness: "{{ __backup_data_stored.readiness | default(omit, true) }}"
    swarms: "{{ __backup_data_plan.managers | map('extract', hostvars, ['__backup_data_info', 'cluster']) | list }}"
  register: __backup_data_copied
  throttle: 1
  ignore_errors: true # noqa ignore-errors -- reported at the end, with the other swarms
  when: inventory_hostname in __backup_data_manifests.steps

- name: Record new repositories in the swarm
  quorate.swarm.swarm_repository_labels:
    labels: "{{ __backup_data_copied.new_labels }}"
  ignore_unreachable: true
  when: __backup_data_copied.new_labels | default([]) | length > 0

- name: Report the recovery point of each swarm
  quorate.swarm.swarm_plan:
    operation: backup_data
    phase: report
  register: __backup_data_report
  run_once: true

- name: Write the metrics
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: metrics
  vars:
    __swarm_metrics_places: "{{ __backup_data_report.metrics_places }}"
  when: __backup_data_report.metrics | length > 0
  run_once: true

- name: Fail when a recovery point is missing or incomplete
  ansible.builtin.fail:
    msg: "{{ __backup_data_report.failures | join('\n') }}"
  when: __backup_data_report.failures | length > 0
  run_once: true
