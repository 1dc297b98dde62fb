---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: List the hosts outside the play that are reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: >- # noqa var-naming[no-role-prefix]
      {{ (groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), [])
          + groups.get(lookup('quorate.swarm.setting', 'swarm_workers_group'), []))
         | reject('in', ansible_play_batch) | unique | list
         if ansible_limit is not defined and ansible_play_hosts_all | length == 1 else [] }}
  run_once: true

- name: Note the start time
  quorate.swarm.swarm_plan:
    operation: restore
    phase: mark
  register: __restore_start
  run_once: true

- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, storage, engine_setup]
  register: __restore_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- one that cannot answer has to be named as lost

- name: Inspect the hosts outside the play
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: delegated/look.yml
  when: __swarm_delegates | length > 0

- name: Find out where the backups are
  quorate.swarm.swarm_plan:
    operation: restore
    phase: search
  register: __restore_search
  run_once: true
  when: >-
    lookup('quorate.swarm.setting', 'swarm_recovery_point') != ''
    or not lookup('quorate.swarm.setting', 'swarm_archive')

- name: Look for the newest backup
  ansible.builtin.include_tasks: search.yml
  when: __restore_search is not skipped

- name: Choose the backup
  quorate.swarm.swarm_plan:
    operation: restore
    phase: source
  register: __restore_source
  run_once: true

- name: Read the recovery point
  quorate.swarm.swarm_recovery_point:
    step: read
    cluster_ids: "{{ __restore_source.swarms }}"
    with_archive: true
  register: __restore_point
  run_once: true
  when: __restore_source.has_point

- name: Find out which manager was archived
  ansible.builtin.include_tasks: identify.yml
  when: inventory_hostname == __restore_source.reader

- name: Check the options
  quorate.swarm.swarm_plan:
    operation: restore
    phase: begin
  register: __restore_begin
  run_once: true

- name: Restore on restore_host, and bring the others back
  block:
    - name: Fetch the archive to restore_host
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: fetch
        rolespec_validate: false
      vars:
        __swarm_fetched_for: "{{ __restore_source.swarms }}"
        __swarm_fetched_point: "{{ __restore_point.archive | default('') }}"
        __swarm_fetched_source: "{{ __restore_source.archive }}"
        __swarm_fetched_by: "{{ __restore_source.reader }}"
      when: inventory_hostname == __restore_begin.host

    - name: Verify the archive, check the other managers, and restore
      ansible.builtin.include_tasks: on_host.yml

    - name: Bring the other nodes back
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: bring_nodes_back
      vars: # noqa var-naming[no-role-prefix] -- likewise
        __bring_nodes_back_host_fixed: "{{ __restore_begin.host }}"
        __bring_nodes_back_successors_fixed: "{{ __restore_compare.successors }}"
        __bring_nodes_back_settings_fixed: "{{ __restore_compare.merged }}"
        __bring_nodes_back_join_fixed: "{{ lookup('quorate.swarm.setting', 'restore_join') }}"
        bring_nodes_back_worker_timeout: "{{ lookup('quorate.swarm.setting', 'restore_worker_timeout') }}"
        __swarm_late_data: "{{ __restore_plan.late.steps }}"
      when: __restore_plan.through | length > 0
  always:
    - name: Remove the fetched archive
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: forget
      vars:
        __swarm_brought_to: "{{ __restore_begin.host }}"
        __swarm_archive_here: "{{ hostvars[__restore_begin.host].__swarm_archive_here | default({}) }}"
      run_once: true

- name: Check the applications of the restored swarm
  when: __restore_plan.through | length > 0
  block:
    - name: Note when the check of the applications starts
      quorate.swarm.swarm_plan:
        operation: restore
        phase: mark
      register: __restore_checking
      run_once: true

    - name: Check the applications
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: applications/check.yml
      vars:
        __swarm_operation: restore
        __swarm_first_info: __restore_info
        __swarm_started_services: >-
          {{ hostvars[__swarm_managers.through.host].__swarm_after.services | default([], true)
             | selectattr('running') | map(attribute='id') | list }}

- name: Note when the wait for swarm_expect starts
  quorate.swarm.swarm_plan:
    operation: restore
    phase: mark
  register: __restore_expecting
  run_once: true
  when: __restore_begin.expect | length > 0

- name: Wait until swarm_expect is met
  quorate.swarm.swarm_info:
  register: __restore_expected
  until: __restore_expected | quorate.swarm.unmet_expectations(__restore_begin.expect) | length == 0
  retries: "{{ __restore_begin.tries }}"
  delay: 3
  failed_when: false
  when:
    - inventory_hostname == __restore_plan.through
    - __restore_begin.expect | length > 0

- name: Report the swarm's status
  quorate.swarm.swarm_plan:
    operation: restore
    phase: report
  register: __restore_report
  run_once: true
  when: __restore_plan.through | length > 0

- name: Rotate the archived unlock key
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: rotate
  vars: # noqa var-naming[no-role-prefix] -- likewise
    __rotate_unlock_key_only_fixed: "{{ __restore_plan.rotate }}"
  when:
    - __restore_report.rotate | default(false)
    - __swarm_delegates | length == 0

- name: Rotate the archived unlock key by delegation
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: delegated/rotate.yml
  vars: # noqa var-naming[no-role-prefix] -- likewise
    __rotate_unlock_key_only_fixed: "{{ __restore_plan.rotate }}"
  when:
    - __restore_report.rotate | default(false)
    - __swarm_delegates | length > 0

- name: Report the duration of each phase
  quorate.swarm.swarm_plan:
    operation: restore
    phase: times
  run_once: true
  when: __restore_plan.through | length > 0

- name: Fail if the report has failures
  ansible.builtin.fail:
    msg: "{{ (__restore_report.failures + __swarm_applications.failures | default([])) | join('\n') }}"
  run_once: true
  when: __restore_report.failures | default([]) + __swarm_applications.failures | default([]) != []
