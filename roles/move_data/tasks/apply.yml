---
- name: Check that the moves were confirmed
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: confirmation
  register: __move_data_progress
  run_once: true

- name: Move the data
  when: not ansible_check_mode and __swarm_moves.moves | length > 0
  block:
    - name: Move one group of services at a time
      ansible.builtin.include_tasks: move.yml
      loop: "{{ __swarm_moves.moves }}"
      loop_control:
        loop_var: __move_data_step
        label: "{{ __move_data_step.move.id }}"

    - name: Check the applications
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: applications/check.yml
      vars:
        __swarm_operation: move_data
        __swarm_first_info: __move_data_info

    - name: Report the moves
      quorate.swarm.swarm_plan:
        operation: move_data
        phase: report
      register: __move_data_report
      run_once: true

    - name: Fail when an application does not work
      ansible.builtin.fail:
        msg: "{{ __move_data_report.failures | join('\n') }}"
      run_once: true
      when: __move_data_report.failures | length > 0
