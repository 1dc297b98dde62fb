---
- name: Verify the archive on restore_host # once for all hosts, so that a failure ends the run
  delegate_to: "{{ __restore_begin.host }}"
  run_once: true
  vars: &archive
    __restore_path: "{{ hostvars[__restore_begin.host].__swarm_archive_here.path }}"
  block:
    - name: Stop all hosts if the archive did not arrive
      ansible.builtin.fail:
        msg: "Nothing was changed: the archive could not be copied to {{ __restore_begin.host }}, see above."
      when: (hostvars[__restore_begin.host].__swarm_archive_here | default({})).path is not defined

    - name: Read the archive
      quorate.swarm.swarm_backup_info:
        archive: "{{ __restore_path }}"
        level: "{{ __restore_begin.level }}"
        read_specs: "{{ __restore_begin.read_specs }}"
        at: >-
          {{ lookup('quorate.swarm.setting', 'restore_at') if lookup('quorate.swarm.setting', 'restore_at')
             and __restore_begin.read_specs else omit }}
        escrow_cluster_id: "{{ __restore_begin.keys_of }}"
      register: __restore_archive

    - name: Check whether there is anything to restore
      quorate.swarm.swarm_plan:
        operation: restore
        phase: compare
      register: __restore_compare

    - name: Read the unlock keys, servers and node labels in the archive
      quorate.swarm.swarm_backup_info:
        archive: "{{ __restore_path }}"
        level: raft
        read_specs: true
        at: "{{ lookup('quorate.swarm.setting', 'restore_at') or omit }}"
        escrow_cluster_id: "{{ __restore_compare.cluster_id }}"
      register: __restore_store
      failed_when: false # a running swarm gets its nodes back even if the archive cannot be opened
      when: not __restore_compare.verify or __restore_compare.namesake | length > 0

    - name: Unlock the manager of an earlier run that a power failure interrupted
      quorate.swarm.swarm_unlock:
        escrow_cluster_id: "{{ __restore_compare.cluster_id }}"
      ignore_errors: true # noqa ignore-errors -- the next task checks its state
      when: __restore_compare.unlock

    - name: Verify the archive, the unlock key and this host
      quorate.swarm.swarm_restore: &restore
        archive: "{{ __restore_path }}"
        at: "{{ lookup('quorate.swarm.setting', 'restore_at') or omit }}"
        escrow_cluster_id: "{{ __restore_compare.cluster_id }}"
        replace_state: "{{ lookup('quorate.swarm.setting', 'restore_replace_state') }}"
        allow_other_cluster: "{{ lookup('quorate.swarm.setting', 'restore_allow_other_cluster') }}"
        allow_missing_manifest: "{{ lookup('quorate.swarm.setting', 'restore_allow_missing_manifest') }}"
        allow_engine_downgrade: "{{ lookup('quorate.swarm.setting', 'restore_allow_engine_downgrade') }}"
        reissue_certificate: "{{ lookup('quorate.swarm.setting', 'restore_reissue_certificate') }}"
        rotate_join_tokens: "{{ lookup('quorate.swarm.setting', 'restore_rotate_join_tokens') }}"
        host_storage: "{{ __restore_compare.storage or __restore_begin.storage }}"
        hostnames: "{{ __restore_compare.hostnames }}"
        lost_nodes: "{{ __restore_compare.lost_nodes }}"
        keep_parked: true # until the other nodes are back
        move_address: "{{ lookup('quorate.swarm.setting', 'restore_move_address') }}"
        advertise_address: "{{ __restore_begin.network.advertise_address }}"
        listen_address: "{{ __restore_begin.network.listen_address }}"
        data_path_address: "{{ __restore_begin.network.data_path_address }}"
      check_mode: true
      register: __restore_checked
      changed_when: false
      failed_when: false
      when: __restore_compare.verify

- name: Check that the hosts can restore the data
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: data/check.yml
  vars:
    __swarm_data_plan: "{{ __restore_compare.data }}"
  when: __restore_compare.data.hosts | length > 0

- name: Check the point in time of a swarm that runs already, for the plan
  ansible.builtin.include_tasks: same_point.yml
  when: __restore_compare.check_point

- name: Find out what remains to be done in a swarm that runs already
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: preview_return
  vars: # noqa var-naming[no-role-prefix] -- options of the plan
    __bring_nodes_back_host_fixed: "{{ __restore_begin.host }}"
    __bring_nodes_back_successors_fixed: "{{ __restore_compare.successors }}"
    __bring_nodes_back_settings_fixed: "{{ __restore_compare.merged }}"
    __bring_nodes_back_join_fixed: "{{ lookup('quorate.swarm.setting', 'restore_join') }}"
    bring_nodes_back_worker_timeout: "{{ lookup('quorate.swarm.setting', 'restore_worker_timeout') }}"
  when: __restore_compare.preview

- name: Check that no other manager is alive # fails here unless restore_confirmed
  quorate.swarm.swarm_plan:
    operation: restore
  register: __restore_plan
  run_once: true

- name: Restore the data before any task starts
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: data/restore.yml
  vars:
    __swarm_data_plan: "{{ __restore_compare.data }}"
    __swarm_data_postponed: "{{ __restore_plan.late.postponed }}"
    __swarm_operation: restore
  when: __restore_plan.restore_data

- name: Restore on restore_host
  delegate_to: "{{ __restore_begin.host }}"
  run_once: true
  vars: *archive
  block:
    - name: "Restore the swarm state, and force a new cluster"
      quorate.swarm.swarm_restore:
        <<: *restore
        remove_nodes: "{{ __restore_plan.removed_nodes | list }}"
        replaced_nodes: "{{ __restore_plan.replaced_nodes }}"
      register: __restore_result
      when: __restore_plan.restore

    - name: Say that the swarm accepts writes
      quorate.swarm.swarm_plan:
        operation: restore
        phase: writable
      when: __restore_plan.restore and not ansible_check_mode

    - name: Clean up after an earlier run that a power failure interrupted
      quorate.swarm.swarm_recover:
        settle_timeout: 10
      when: __restore_plan.tidy

- name: Check the point in time of a swarm that runs already
  ansible.builtin.include_tasks: same_point.yml
  when: __restore_plan.check_point
