---
# Lists every place that may have a backup, for a run that names none. A named recovery point may have a newer archive.
- name: List the archives of each manager
  quorate.swarm.swarm_archive_fetch:
    directory: "{{ lookup('quorate.swarm.setting', 'swarm_backup_directory') }}"
  register: __restore_local
  check_mode: false
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plan names each place that was not read
  when:
    - inventory_hostname in __restore_search.managers
    - __restore_info is reachable

- name: List the archives of the destinations
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: search
  vars:
    __swarm_searched: "{{ __restore_search.wanted }}"
  when: inventory_hostname == __restore_search.reader

- name: List the recovery points
  quorate.swarm.swarm_recovery_point_info:
    inspect: 0
  register: __restore_points
  run_once: true
  when: lookup('quorate.swarm.setting', 'swarm_recovery_point') == ''
