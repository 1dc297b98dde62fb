---
- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, volumes, applications, overlay]
  register: __repair_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Choose the unlock keys for each host
  quorate.swarm.swarm_plan:
    operation: repair
    phase: begin
  register: __repair_begin
  run_once: true

- name: Diagnose the swarm state
  quorate.swarm.swarm_repair:
    task_database_limit: "{{ lookup('quorate.swarm.setting', 'repair_task_database_limit') }}"
    escrow_cluster_id: "{{ __repair_begin.hosts[inventory_hostname].keys_of }}"
    unlock_keys: "{{ omit if __repair_begin.hosts[inventory_hostname].keys_of else [] }}"
  check_mode: true
  changed_when: false
  register: __repair_diagnosis
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __repair_begin.hosts

- name: List the archives, which may have more
  quorate.swarm.swarm_backup_info:
    level: manifest
    unlock_keys: []
  register: __repair_archives
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host need not have any
  when:
    - __repair_begin.hosts[inventory_hostname].keys_of | default('') | length > 0
    - __repair_info.state != 'manager'

- name: Choose the repair
  quorate.swarm.swarm_plan:
    operation: repair
    phase: select
  register: __repair_selected
  run_once: true

- name: Check that the swarm knows the workers that need a certificate
  quorate.swarm.swarm_worker_identity:
    workers: "{{ __repair_selected.requests }}"
    escrow_cluster_id: "{{ __repair_selected.choice.cluster_id }}"
  check_mode: true
  register: __repair_identified
  delegate_to: "{{ __repair_selected.issuer | default(inventory_hostname, true) }}"
  run_once: true
  when: __repair_selected.issuer | length > 0

- name: Locate the application data
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: storage
  vars:
    __swarm_answer: "{{ __repair_info }}"
  when: __repair_selected.choice.alone | length > 0

- name: Predict the impact on applications
  quorate.swarm.swarm_repair:
    preview: true
    force_new_cluster: "{{ __repair_selected.choice.force }}"
    task_database_limit: "{{ lookup('quorate.swarm.setting', 'repair_task_database_limit') }}"
    host_storage: "{{ __swarm_hosts.storage }}"
    escrow_cluster_id: "{{ __repair_selected.choice.cluster_id }}"
  check_mode: true
  changed_when: false
  register: __repair_preview
  delegate_to: "{{ __repair_selected.choice.alone | default(inventory_hostname, true) }}"
  run_once: true
  when:
    - __repair_selected.choice.alone | length > 0
    - >-
      __repair_selected.choice.force or ansible_check_mode
      or not lookup('quorate.swarm.setting', 'repair_confirmed') | bool

- name: Plan the repair # fails here unless it is repair_confirmed
  quorate.swarm.swarm_plan:
    operation: repair
  register: __repair_plan
  run_once: true
