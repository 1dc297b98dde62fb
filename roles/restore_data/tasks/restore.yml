---
- name: Read the recovery point
  quorate.swarm.swarm_recovery_point:
    step: read
    with_retired: true
    requested: "{{ __restore_data_begin.requested }}"
    resumed: "{{ __restore_data_begin.resumed }}"
    cluster_ids: ["{{ __restore_data_begin.cluster_id }}"]
  register: __restore_data_point
  run_once: true

- name: Decide where the data goes
  quorate.swarm.swarm_plan:
    operation: restore_data
  register: __restore_data_plan
  run_once: true

- name: Check the repository, the snapshots and the free space
  quorate.swarm.swarm_data_restore: &data
    state: downloaded
    snapshots: "{{ __restore_data_plan.steps[inventory_hostname].snapshots }}"
    images: "{{ __restore_data_plan.steps[inventory_hostname].images }}"
    services: "{{ __restore_data_plan.services | map(attribute='id') | list }}"
    existing: set_aside
    resume: "{{ __restore_data_plan.resume }}"
    in_place: "{{ __restore_data_plan.in_place }}"
    undo: "{{ __restore_data_plan.undo }}"
    node_id: "{{ __restore_data_plan.node_ids[inventory_hostname] | default(omit) }}"
    undo_id: "{{ __restore_data_plan.undo_id }}"
    cluster_id: "{{ __restore_data_begin.cluster_id }}"
    run: "{{ __restore_data_begin.run }}"
  check_mode: true
  changed_when: false
  register: __restore_data_checked
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next task names the obstacles of all hosts
  when:
    - inventory_hostname in __restore_data_plan.steps
    - __restore_data_plan.checks_first

- name: Look for other users of the network storage
  quorate.swarm.swarm_data_restore:
    state: released
    data: "{{ __restore_data_plan.network[inventory_hostname] }}"
    services: "{{ __restore_data_plan.services | map(attribute='id') | list }}"
  check_mode: true
  register: __restore_data_users
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __restore_data_plan.network

- name: Show the plan, and check that it was confirmed
  quorate.swarm.swarm_plan:
    operation: restore_data
    phase: ask
  run_once: true

- name: Replace the data
  when: not ansible_check_mode
  block:
    - name: Download the data, or prepare to overwrite it
      quorate.swarm.swarm_data_restore: *data
      register: __restore_data_downloaded
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when: inventory_hostname in __restore_data_plan.steps

    - name: Renew the reservation of the hosts that have waited for others
      quorate.swarm.swarm_data_restore:
        state: reserved
        run: "{{ __restore_data_begin.run }}"
      register: __restore_data_reserved
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when:
        - inventory_hostname in __restore_data_plan.steps
        - __restore_data_plan.steps | length > 1
        - __restore_data_downloaded is success

    - name: Check that every host has its data
      quorate.swarm.swarm_plan:
        operation: restore_data
        phase: downloaded
      run_once: true

    - name: Stop the services that use the data
      quorate.swarm.swarm_data_services: &stop
        state: stopped
        services: "{{ __restore_data_plan.services }}"
        recovery_point: "{{ __restore_data_plan.point }}"
      delegate_to: "{{ __restore_data_begin.manager }}"
      run_once: true
      when: __restore_data_plan.services | length > 0

    - name: Wait for the users of the network storage on all nodes
      ansible.builtin.include_tasks: release.yml
      when: __restore_data_plan.network | length > 0

    - name: Store the data that will be overwritten
      ansible.builtin.include_tasks: save.yml
      when: __restore_data_plan.in_place

    - name: Put the restored data in place
      quorate.swarm.swarm_data_restore: &move
        state: moved
        snapshots: "{{ __restore_data_plan.steps[inventory_hostname].snapshots }}"
        services: "{{ __restore_data_plan.services | map(attribute='id') | list }}"
        existing: set_aside
        resume: true
        in_place: "{{ __restore_data_plan.in_place }}"
        undo: "{{ __restore_data_plan.undo }}"
        node_id: "{{ __restore_data_plan.node_ids[inventory_hostname] | default(omit) }}"
        undo_id: "{{ __restore_data_plan.undo_id }}"
        cluster_id: "{{ __restore_data_begin.cluster_id }}"
        run: "{{ __restore_data_begin.run }}"
      register: __restore_data_restored
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when: inventory_hostname in __restore_data_plan.steps

    - name: Stop the services that a deployment has started meanwhile
      quorate.swarm.swarm_data_services: *stop
      delegate_to: "{{ __restore_data_begin.manager }}"
      register: __restore_data_stopped_again
      run_once: true
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when: __restore_data_plan.services | length > 0

    - name: Wait for the tasks of that deployment
      ansible.builtin.include_tasks: release.yml
      when: __restore_data_plan.network | length > 0 and __restore_data_stopped_again is changed

    - name: Move the data that their tasks have kept in use
      quorate.swarm.swarm_data_restore: *move
      register: __restore_data_moved_again
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when:
        - inventory_hostname in __restore_data_plan.steps
        - __restore_data_stopped_again is changed

    - name: Check that all data is in place
      quorate.swarm.swarm_plan:
        operation: restore_data
        phase: replaced
      run_once: true

    - name: Let all nodes see the new content of the network storage
      ansible.builtin.include_tasks: release.yml
      when: __restore_data_plan.network | length > 0

    - name: Start the services on the nodes with their data
      quorate.swarm.swarm_data_services:
        state: started
        services: "{{ __restore_data_plan.services }}"
        recovery_point: "{{ __restore_data_plan.point }}"
      delegate_to: "{{ __restore_data_begin.manager }}"
      register: __restore_data_started
      run_once: true
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the report fails
      when: __restore_data_plan.services | length > 0

    - name: Remove the temporary files
      quorate.swarm.swarm_data_restore:
        state: cleaned
        run: "{{ __restore_data_begin.run }}"
        snapshots: "{{ __restore_data_plan.steps[inventory_hostname].snapshots }}"
      ignore_unreachable: true
      when:
        - inventory_hostname in __restore_data_plan.steps
        - __restore_data_started is success
        - __restore_data_started is not unreachable

    - name: Check the applications
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: applications/check.yml
      vars:
        __swarm_operation: restore_data
        __swarm_first_info: __restore_data_info
        __swarm_started_services: "{{ __restore_data_plan.services | map(attribute='id') | list }}"
      when: __restore_data_started is success

    - name: Report what was restored
      quorate.swarm.swarm_plan:
        operation: restore_data
        phase: report
      register: __restore_data_report
      run_once: true

    - name: Fail when a service does not run
      ansible.builtin.fail:
        msg: "{{ __restore_data_report.failures | join('\n') }}"
      run_once: true
      when: __restore_data_report.failures | length > 0
