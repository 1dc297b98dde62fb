---
- name: Gather the state of every manager
  quorate.swarm.swarm_info:
    gather: >-
      {{ ['nodes', 'identity']
         + (['workloads'] if lookup('quorate.swarm.setting', 'backup_method') == 'hot'
            else ['start', 'applications', 'overlay']) }}
  register: __backup_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that cannot answer is reported at the end, with its swarm

- name: Choose one manager of each swarm
  quorate.swarm.swarm_plan:
    operation: backup
  register: __backup_plan
  run_once: true

- name: Transfer the leadership before backing up a leader
  quorate.swarm.swarm_node:
    node: "{{ __backup_handover.node }}"
    step_down: true
    shared_volumes: "{{ __backup_handover.shared }}"
  loop: "{{ __backup_plan.handovers }}"
  loop_control:
    loop_var: __backup_handover
    label: "{{ __backup_handover.host }}"
  delegate_to: "{{ __backup_handover.peer | default(inventory_hostname) }}"
  vars:
    __swarm_as_delegate: true
  register: __backup_handed_over
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end, with the other swarms

- name: Back up the selected manager
  quorate.swarm.swarm_backup:
    method: "{{ __backup_plan.methods[inventory_hostname] }}"
    leader: "{{ __backup_plan.leaders[inventory_hostname] }}"
    allow_control_plane_outage: "{{ inventory_hostname in __backup_plan.allows_outage }}"
    keep: "{{ omit if __backup_keep == '' else __backup_keep }}"
    settle_timeout: "{{ omit if __backup_settle_timeout == '' else __backup_settle_timeout }}"
    escrow_cluster_id: "{{ __backup_plan.steps[inventory_hostname] }}"
  vars:
    __backup_keep: "{{ lookup('quorate.swarm.setting', 'backup_keep') }}"
    __backup_settle_timeout: "{{ lookup('quorate.swarm.setting', 'backup_settle_timeout', default='') }}"
  register: __backup_made
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __backup_plan.steps

- name: Describe each swarm for its recovery sheet
  quorate.swarm.swarm_plan:
    operation: backup
    phase: sheets
  register: __backup_sheets
  run_once: true
  when: __backup_plan.copies | length > 0

- name: Copy the archives to their destinations
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: copy
    rolespec_validate: false
  vars:
    __swarm_copied: "{{ __backup_made.archive }}"
    __swarm_copied_checksum: "{{ __backup_made.checksum | default('') }}"
    __swarm_copied_sheet: "{{ __backup_sheets.steps[inventory_hostname] | default({}) }}"
    __swarm_copy_plan: "{{ __backup_plan.copies[inventory_hostname] }}"
  when:
    - inventory_hostname in __backup_plan.copies
    - __backup_made.archive is defined
  run_once: "{{ __backup_plan.copies | default([]) | length == 0 }}" # without copies, one host skips this for all

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: backup
    __swarm_first_info: __backup_info
  when: "'cold' in __backup_plan.methods.values()"

- name: Report the result for each swarm
  quorate.swarm.swarm_plan:
    operation: backup
    phase: report
  register: backup_result
  run_once: true

- name: Write the metrics
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: metrics
  vars:
    __swarm_metrics_places: "{{ backup_result.metrics_places }}"
  when: backup_result.metrics | length > 0
  run_once: true

- name: Fail when any swarm was not backed up
  ansible.builtin.fail:
    msg: "{{ backup_result.failures | join('\n') }}"
  when: backup_result.failures | length > 0
  run_once: true
