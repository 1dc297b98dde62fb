---
- name: Move the services
  ansible.builtin.import_tasks: forward.yml

- name: Decide whether the services return
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: verdict
  register: __move_data_verdict
  run_once: true

- name: Return the services
  ansible.builtin.import_tasks: back.yml

- name: Decide what can be removed
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: ending
  register: __move_data_ending
  run_once: true

- name: Remove the keys, and the files of a move that has ended
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  block:
    - name: Clean up the source
      quorate.swarm.swarm_data_move:
        state: "{{ __move_data_ending.state }}"
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        relay: "{{ __move_data_relayed.relay | default('') }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_source_ended
      when: __move_data_recorded.done is defined and __move_data_step.source.answers

    - name: Clean up the target
      quorate.swarm.swarm_data_move:
        state: "{{ __move_data_ending.state }}"
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        keep_copy: "{{ __move_data_source_ended.done is not defined or __move_data_source_ended.lacking | length > 0 }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_target_ended
      when: __move_data_recorded.done is defined and __move_data_step.target.answers

    - name: Remove the record of the move
      quorate.swarm.swarm_data_handover:
        state: forgotten
        move: "{{ __move_data_step.move }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_forgotten
      when:
        - __move_data_recorded.done is defined and __move_data_ending.forgets
        - __move_data_source_ended.done is defined or __move_data_step.source.is_removed or __move_data_ending.is_forced
        - __move_data_target_ended.done is defined or __move_data_step.target.is_removed or __move_data_ending.is_forced

- name: Report the move
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: progress
  register: __move_data_progress
  run_once: true

- name: Fail when the move is incomplete
  ansible.builtin.fail:
    msg: "{{ __move_data_progress.failures | join('\n') }}"
  run_once: true
  when: __move_data_progress.failures | length > 0
