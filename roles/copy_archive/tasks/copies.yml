---
- name: Warn that this entry point is deprecated
  ansible.builtin.debug:
    msg: >-
      {{ lookup('quorate.swarm.deprecated', 'The entry point copies of quorate.swarm.copy_archive',
                use='its entry point main') }}

- name: Plan the copies
  quorate.swarm.swarm_plan:
    operation: copy_archive
    phase: delegated_plan
  register: __copy_archive_plan

- name: Copy the archive
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: copy
    rolespec_validate: false
  vars:
    __swarm_copied: "{{ lookup('quorate.swarm.setting', 'copy_archive_archive') }}"
    __swarm_copied_checksum: "{{ lookup('quorate.swarm.setting', 'copy_archive_checksum') }}"
    __swarm_copy_plan: "{{ __copy_archive_plan.copies[inventory_hostname] }}"

- name: Report the result of each copy
  quorate.swarm.swarm_plan:
    operation: copy_archive
    phase: delegated_report
  register: __copy_archive_report

- name: Set copy_archive_result
  ansible.builtin.set_fact:
    copy_archive_result: "{{ __copy_archive_report.steps[inventory_hostname] }}"
