---
- name: Plan the cancellation, and check that it was confirmed
  quorate.swarm.swarm_plan:
    operation: restore_data
    phase: cancel
  register: __restore_data_plan
  run_once: true

- name: Cancel the restore
  when:
    - not ansible_check_mode
    - __restore_data_plan.outcome + __restore_data_plan.names != []
  block:
    - name: Keep other runs away from the hosts
      quorate.swarm.swarm_data_restore:
        state: reserved
        run: "{{ __restore_data_begin.run }}"
      any_errors_fatal: true
      when: inventory_hostname in __restore_data_begin.steps

    - name: Record the nodes on which the stopped services will start
      quorate.swarm.swarm_data_services:
        state: stopped
        services: "{{ __restore_data_plan.services }}"
        recovery_point: "{{ __restore_data_plan.point }}"
      delegate_to: "{{ __restore_data_begin.manager }}"
      run_once: true
      when: __restore_data_plan.services | length > 0

    - name: Put the previous data back
      quorate.swarm.swarm_data_restore:
        state: reverted
        give_up: "{{ __restore_data_plan.gives_up }}"
        data: "{{ __restore_data_plan.steps[inventory_hostname] }}"
        run: "{{ __restore_data_begin.run }}"
      register: __restore_data_reverted
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the next task names the obstacles of all hosts
      when: inventory_hostname in __restore_data_plan.steps

    - name: Check that no data is half replaced
      quorate.swarm.swarm_plan:
        operation: restore_data
        phase: reverted
      run_once: true

    - name: Start the services on their present data
      quorate.swarm.swarm_data_services:
        state: started
        services: "{{ __restore_data_plan.services }}"
        recovery_point: "{{ __restore_data_plan.point }}"
      delegate_to: "{{ __restore_data_begin.manager }}"
      run_once: true
      when: __restore_data_plan.services | length > 0

    - name: Remove the downloads and the temporary files
      quorate.swarm.swarm_data_restore:
        state: discarded
        data: "{{ __restore_data_begin.steps[inventory_hostname] }}"
        run: "{{ __restore_data_begin.run }}"
      register: __restore_data_discarded
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the report fails
      when: inventory_hostname in __restore_data_begin.steps

    - name: Check the applications
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: applications/check.yml
      vars:
        __swarm_operation: restore_data
        __swarm_first_info: __restore_data_info

    - name: Report the cancellation
      quorate.swarm.swarm_plan:
        operation: restore_data
        phase: cancelled
      register: __restore_data_report
      run_once: true

    - name: Fail when the cancellation is incomplete
      ansible.builtin.fail:
        msg: "{{ __restore_data_report.failures | join('\n') }}"
      run_once: true
      when: __restore_data_report.failures | length > 0
