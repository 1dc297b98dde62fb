---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Verify the newest archive of this host
  quorate.swarm.swarm_backup_info:
    archive: "{{ lookup('quorate.swarm.setting', 'copy_archive_archive') or omit }}"
    newest: 1
  register: __copy_archive_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plan says what is wrong

- name: Plan the copies
  quorate.swarm.swarm_plan:
    operation: copy_archive
  register: __copy_archive_plan
  run_once: true

- name: Copy the archive
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: copy
    rolespec_validate: false
  vars:
    __swarm_copied: "{{ __copy_archive_plan.steps[inventory_hostname] }}"
    __swarm_copy_plan: "{{ __copy_archive_plan.copies[inventory_hostname] }}"

- name: Report the result of each copy
  quorate.swarm.swarm_plan:
    operation: copy_archive
    phase: report
  register: __copy_archive_report
  run_once: true

- name: Set copy_archive_result
  ansible.builtin.set_fact:
    copy_archive_result: "{{ __copy_archive_report.steps[inventory_hostname] }}"

- name: Fail when any copy failed
  ansible.builtin.fail:
    msg: "{{ __copy_archive_report.problems | join('\n') }}"
  when: __copy_archive_report.problems | length > 0
  run_once: true
