---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Check the options
  quorate.swarm.swarm_plan:
    operation: remove_points
    phase: begin
  register: __remove_points_begin
  run_once: true

- name: Find the last copies among the recovery points to remove
  quorate.swarm.swarm_recovery_point: &removal
    step: remove
    ids: "{{ __remove_points_begin.ids }}"
  check_mode: true
  changed_when: false
  register: __remove_points_preview
  run_once: true

- name: List the recovery points
  quorate.swarm.swarm_recovery_point_info:
    with_copies: false
  register: __remove_points_listed
  run_once: true

- name: Show the recovery points, or the plan
  quorate.swarm.swarm_plan:
    operation: remove_points
  run_once: true

- name: Remove the recovery points
  when:
    - not ansible_check_mode
    - __remove_points_begin.ids | length > 0
  block:
    - name: Remove the recovery points and their data
      quorate.swarm.swarm_recovery_point: *removal
      register: __remove_points_removed
      run_once: true

    - name: Report what was removed
      quorate.swarm.swarm_plan:
        operation: remove_points
        phase: summary
      run_once: true
