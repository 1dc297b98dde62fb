---
# Each step runs only if the one before it is done. A skipped step replaces the result of the previous move.
- name: Bring the data and its services to the target
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  block:
    - name: Record the move in the swarm
      quorate.swarm.swarm_data_handover:
        state: recorded
        move: "{{ __move_data_step.move }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_recorded

    - name: Prepare the target, and pull the images
      quorate.swarm.swarm_data_move:
        state: prepared
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        images: "{{ __move_data_step.images }}"
        existing: "{{ lookup('quorate.swarm.setting', 'move_data_existing') }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_prepared
      when: __move_data_recorded.done is defined and __move_data_step.begins_with == 'copy'

    - name: Let the target read the source
      quorate.swarm.swarm_data_move:
        state: offered
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        peer: "{{ __move_data_prepared.certificate }}"
        port: "{{ lookup('quorate.swarm.setting', 'move_data_port') }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_offered
      when: __move_data_prepared.done is defined

    - name: Test the route between the nodes
      quorate.swarm.swarm_data_move:
        state: connected
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        peer: "{{ __move_data_offered.certificate }}"
        origins: "{{ __move_data_offered.origins }}"
        address: "{{ __move_data_offered.address }}"
        port: "{{ __move_data_offered.port }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_connected
      when: __move_data_offered.done is defined

    - name: Open a route through the controller
      quorate.swarm.swarm_data_move:
        state: relayed
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        address: "{{ __move_data_offered.address }}"
        port: "{{ __move_data_offered.port }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_relayed
      when: __move_data_connected.route_problem | default('') | length > 0

    - name: Copy the data while the services run
      quorate.swarm.swarm_data_move:
        state: copied
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        address: "{{ __move_data_relayed.address | default(__move_data_offered.address) }}"
        port: "{{ __move_data_relayed.port | default(__move_data_offered.port) }}"
        relay: "{{ __move_data_relayed.relay | default('') }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_copied
      when:
        - __move_data_connected.done is defined
        - __move_data_relayed is skipped or __move_data_relayed.done is defined

    - name: Keep other runs away from the source
      quorate.swarm.swarm_data_move:
        state: reserved
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_reserved
      when: __move_data_copied.done is defined

    - name: Stop the services
      quorate.swarm.swarm_data_handover:
        state: stopped
        move: "{{ __move_data_step.move }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_stopped
      when: __move_data_reserved.done is defined

    - name: Set the source aside once its containers have stopped
      quorate.swarm.swarm_data_move:
        state: vacated
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
      delegate_to: "{{ __move_data_step.source.host }}"
      register: __move_data_vacated
      when: __move_data_stopped.done is defined

    - name: Copy the last changes, and verify the copy
      quorate.swarm.swarm_data_move:
        state: verified
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        address: "{{ __move_data_relayed.address | default(__move_data_offered.address) }}"
        port: "{{ __move_data_relayed.port | default(__move_data_offered.port) }}"
        relay: "{{ __move_data_relayed.relay | default('') }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_verified
      when: __move_data_vacated.done is defined

    - name: Record that the copy is complete
      quorate.swarm.swarm_data_handover:
        state: verified
        move: "{{ __move_data_step.move }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_committed
      when:
        - __move_data_recorded.done is defined
        - __move_data_verified.done is defined or __move_data_step.begins_with == 'place'

    - name: Put the copy in place
      quorate.swarm.swarm_data_move:
        state: placed
        move: "{{ __move_data_step.move }}"
        run: "{{ __swarm_moves.run }}"
        existing: "{{ lookup('quorate.swarm.setting', 'move_data_existing') }}"
      delegate_to: "{{ __move_data_step.target.host }}"
      register: __move_data_placed
      when: __move_data_committed.done is defined

    - name: Start the services, and wait until they are healthy
      quorate.swarm.swarm_data_handover:
        state: started
        move: "{{ __move_data_step.move }}"
      delegate_to: "{{ __move_data_step.manager }}"
      register: __move_data_started
      when: __move_data_placed.done is defined
