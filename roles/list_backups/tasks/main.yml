---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: List the archives of each manager
  quorate.swarm.swarm_archive_info:
    inspect: "{{ lookup('quorate.swarm.setting', 'list_backups_inspect') }}"
  register: __list_backups_local
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report names each place that was not read

- name: Find the copies of archives, which may differ between swarms
  quorate.swarm.swarm_plan:
    operation: list_backups
    phase: destinations
  register: __list_backups_destinations

- name: Find the repositories
  quorate.swarm.swarm_recovery_point_info:
    names_only: true
  register: __list_backups_repositories

- name: Choose a host for each place
  quorate.swarm.swarm_plan:
    operation: list_backups
  register: __list_backups_plan
  run_once: true

- name: List the copies of archives
  quorate.swarm.swarm_archive_info:
    place: "{{ __list_backups_query.entry.place }}"
    inspect: "{{ lookup('quorate.swarm.setting', 'list_backups_inspect') }}"
  loop: "{{ __list_backups_plan.queries[inventory_hostname] }}"
  loop_control:
    loop_var: __list_backups_query
    label: "{{ __list_backups_query.label }}"
  delegate_to: "{{ __list_backups_query.host | default(inventory_hostname) }}"
  become: "{{ __list_backups_query.entry.become | default(omit) }}"
  register: __list_backups_copied
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: List the recovery points
  quorate.swarm.swarm_recovery_point_info:
    inspect: "{{ lookup('quorate.swarm.setting', 'list_backups_inspect') }}"
  register: __list_backups_points
  when: inventory_hostname in __list_backups_plan.readers

- name: Show the backups
  quorate.swarm.swarm_plan:
    operation: list_backups
    phase: report
  register: list_backups_result
  run_once: true

- name: Fail when places could not be read
  ansible.builtin.fail:
    msg: "{{ list_backups_result.failures | join('\n') }}"
  when: list_backups_result.failures | length > 0
  run_once: true
