---
# Creates objects in a swarm by way of one of its managers, for the role __swarm_operation.
# __swarm_creation has the options of swarm_bring_back that say which objects.
- name: Read the state and the volumes of every host
  quorate.swarm.swarm_info:
    gather: >-
      {{ ['nodes', 'identity', 'volumes', 'applications', 'overlay']
         + (['errors'] if __swarm_creation.at | default('') else []) }}
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- one manager with a quorum is enough

- name: Read the recovery point
  quorate.swarm.swarm_recovery_point:
    step: read
    with_archive: true
  register: __swarm_point
  run_once: true
  when:
    - __swarm_creation.with_data | default(false)
    - lookup('quorate.swarm.setting', 'swarm_recovery_point') != ''

- name: Choose the manager that creates the objects
  quorate.swarm.swarm_plan:
    operation: "{{ __swarm_operation }}"
    phase: choose
  register: __swarm_chosen
  run_once: true

- name: Recreate the objects through that manager
  block:
    - name: Fetch the archive to the manager
      ansible.builtin.include_tasks: fetch.yml
      vars:
        __swarm_fetched_for: "{{ [] if __swarm_creation.allow_other_swarm | bool else [__swarm_chosen.cluster_id] }}"
        __swarm_fetched_point: "{{ __swarm_point.archive | default('') }}"
      when:
        - inventory_hostname == __swarm_chosen.host
        - __swarm_chosen.has_archive

    - name: Find the point in time, and the backups of its data
      ansible.builtin.include_tasks: point.yml
      when: __swarm_chosen.at | length > 0

    - name: Read where the archived services have their data
      quorate.swarm.swarm_backup_info:
        archive: "{{ __swarm_archive_here.path }}"
        level: raft
        read_specs: true
        escrow_cluster_id: "{{ __swarm_chosen.keys_of }}"
      register: __swarm_specs
      ignore_errors: true # noqa ignore-errors -- the next task fails for all hosts
      when:
        - inventory_hostname == __swarm_chosen.host
        - __swarm_chosen.read_specs

    - name: Decide where the data goes
      quorate.swarm.swarm_plan:
        operation: "{{ __swarm_operation }}"
      register: __swarm_plan
      run_once: true

    - name: Read the old objects and check for conflicts
      quorate.swarm.swarm_bring_back:
        <<: &create
          objects: "{{ __swarm_creation.objects }}"
          everything: "{{ __swarm_creation.everything | default(false) }}"
          at: "{{ __swarm_plan.at or omit }}"
          stop: "{{ __swarm_creation.stop | default([]) }}"
          allow_older_image: "{{ __swarm_creation.allow_older_image | default(false) }}"
          restored: "{{ __swarm_plan.restored }}"
          start: "{{ __swarm_creation.start | default(true) }}"
          nodes: "{{ __swarm_plan.nodes }}"
          archive: "{{ __swarm_archive_here.path if __swarm_plan.has_archive else omit }}"
          archive_name: "{{ __swarm_archive_taken.name | default(lookup('quorate.swarm.setting', 'swarm_archive')) }}"
          allow_other_swarm: "{{ __swarm_creation.allow_other_swarm }}"
          volumes: "{{ __swarm_plan.volumes }}"
          host_storage: "{{ __swarm_plan.host_storage }}"
          allow_empty_volumes: "{{ lookup('quorate.swarm.setting', 'swarm_allow_empty_volumes') }}"
          escrow_cluster_id: "{{ __swarm_plan.keys_of }}"
        but: "{{ __swarm_creation.but | default([]) }}"
      register: __swarm_found
      check_mode: true
      changed_when: false
      ignore_errors: true # noqa ignore-errors -- the next task says it
      when: inventory_hostname == __swarm_plan.host

    - name: Check that the hosts can restore the data
      ansible.builtin.include_tasks: data/check.yml
      vars:
        __swarm_data_plan: "{{ __swarm_plan.data }}"
        __swarm_data_existing: "{{ 'set_aside' if __swarm_plan.restored else 'keep' }}"
        __swarm_data_users: "{{ (hostvars[__swarm_plan.host].__swarm_found.data_users | default({})).values() | list }}"
      when: __swarm_plan.data.hosts | length > 0

    - name: Report what would be created, and check that it was confirmed
      quorate.swarm.swarm_plan:
        operation: "{{ __swarm_operation }}"
        phase: ask
      register: __swarm_asked
      run_once: true

    - name: Stop the services that use the data
      quorate.swarm.swarm_bring_back:
        <<: *create
        step: stop
      any_errors_fatal: true
      when:
        - inventory_hostname == __swarm_plan.host
        - __swarm_asked.restore_data
        - __swarm_found.data_users | default({}) | length > 0

    - name: Restore the data before any task starts
      ansible.builtin.include_tasks: data/restore.yml
      vars:
        __swarm_data_existing: "{{ 'set_aside' if __swarm_plan.restored else 'keep' }}"
        __swarm_data_plan: "{{ __swarm_plan.data }}"
      when: __swarm_asked.restore_data

    - name: Create the objects
      quorate.swarm.swarm_bring_back:
        <<: *create
        but: >-
          {{ __swarm_creation.but | default([])
             + (__swarm_data_outcome.held_back if __swarm_asked.restore_data else []) }}
      register: __swarm_made
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when:
        - inventory_hostname == __swarm_plan.host
        - __swarm_asked.missing
        - not ansible_check_mode

    - name: Report what was created
      quorate.swarm.swarm_plan:
        operation: "{{ __swarm_operation }}"
        phase: report
      run_once: true
      when:
        - __swarm_asked.missing or __swarm_asked.restore_data
        - not ansible_check_mode
  always:
    - name: Remove the temporary copy of the archive
      ansible.builtin.include_tasks: forget.yml
      vars:
        __swarm_brought_to: "{{ __swarm_chosen.host }}"
        __swarm_archive_here: "{{ hostvars[__swarm_chosen.host].__swarm_archive_here | default({}) }}"
      when: __swarm_chosen.has_archive or __swarm_chosen.at | length > 0
      run_once: true
