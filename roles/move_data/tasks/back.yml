---
# The source gets its data back only after the target has given its copy up.
- name: Bring the services back to the source
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  block:
    - name: Check that the source answers
      quorate.swarm.swarm_data_move:
        state: closed
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_source_answers
      when: __move_data_verdict.returns and __move_data_verdict.reinstates

    - name: Check that the target has not restarted
      quorate.swarm.swarm_data_move:
        state: reserved
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_target_answers
      when: __move_data_source_answers.done is defined and __move_data_verdict.checks_target

    - name: Stop the services for their return
      quorate.swarm.swarm_data_handover:
        state: returning
        discard_writes: "{{ __move_data_step.discards_writes }}"
        move: "{{ __move_data_step.move }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_returning
      when:
        - __move_data_verdict.returns
        - __move_data_source_answers.done is defined or not __move_data_verdict.reinstates
        - __move_data_target_answers.done is defined or not __move_data_verdict.checks_target

    - name: Set the copy on the target aside
      quorate.swarm.swarm_data_move:
        state: withdrawn
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_withdrawn
      when: __move_data_returning.done is defined and __move_data_verdict.withdraws

    - name: Put the source back
      quorate.swarm.swarm_data_move:
        state: reinstated
        skip_lost: "{{ __move_data_step.begins_with == 'abandon' }}"
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_reinstated
      when:
        - __move_data_returning.done is defined and __move_data_verdict.reinstates
        - __move_data_withdrawn.done is defined or not __move_data_verdict.withdraws

    - name: Start the services on the source
      quorate.swarm.swarm_data_handover:
        state: returned
        move: "{{ __move_data_step.move }}"
        keep_copy: "{{ __move_data_verdict.keeps_copy }}"
        source_answers: "{{ __move_data_step.source.answers }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_returned
      when:
        - __move_data_returning.done is defined and __move_data_step.begins_with != 'abandon'
        - __move_data_reinstated.done is defined or not __move_data_verdict.reinstates
