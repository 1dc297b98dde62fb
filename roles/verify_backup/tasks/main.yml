---
- name: List the archives
  quorate.swarm.swarm_archive_fetch:
    archive: "" # none, but their names
  delegate_to: "{{ lookup('quorate.swarm.setting', 'swarm_archive_on', default='') or inventory_hostname }}"
  register: __verify_backup_listed
  when: lookup('quorate.swarm.setting', 'swarm_archive') | length == 0

- name: Select the archives
  quorate.swarm.swarm_plan:
    operation: verify_backup
    seen: [__verify_backup_listed]
  register: __verify_backup_plan
  run_once: true

- name: Reset the results
  ansible.builtin.set_fact:
    __verify_backup_found: {results: []} # in the form of a registered loop

- name: Verify each archive
  ansible.builtin.include_tasks: one.yml
  loop: "{{ __verify_backup_plan.steps[inventory_hostname] }}"
  loop_control:
    loop_var: swarm_fetched

- name: Report which archives are good
  quorate.swarm.swarm_plan:
    operation: verify_backup
    phase: report
    seen: [__verify_backup_found]
  register: verify_backup_result
  run_once: true

- name: Write the metrics
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: metrics
  vars:
    swarm_metrics_files: "{{ verify_backup_result.metrics }}"
  when: verify_backup_result.metrics | length > 0
  run_once: true

- name: Fail when an archive is not good
  ansible.builtin.fail:
    msg: "{{ verify_backup_result.failures | join('\n') }}"
  when: verify_backup_result.failures | length > 0
  run_once: true
