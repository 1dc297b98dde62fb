---
# What to do is decided in plugins/plugin_utils/operations/recover_quorum/planner.py, which documents each plan.
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: List the hosts outside the play that are reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: >- # noqa var-naming[no-role-prefix]
      {{ groups.get(lookup('quorate.swarm.setting', 'swarm_workers_group'), [])
         | reject('in', ansible_play_batch) | unique | list
         if ansible_limit is not defined and ansible_play_batch == ansible_play_hosts
         and ansible_play_hosts_all | sort
             == groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), []) | sort else [] }}
  run_once: true

- name: Start stopped managers and unlock locked ones
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: wake
  vars:
    __swarm_operation: recover_quorum
    __swarm_gather: [nodes, disk, start, applications, overlay, storage]

- name: Choose the survivor on which a new cluster would be forced
  quorate.swarm.swarm_plan:
    operation: recover_quorum
    phase: choose
  register: __recover_quorum_chosen
  run_once: true

- name: Locate the application data on the hosts that have not reported it
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: storage
  vars:
    __swarm_answer: "{{ {} if inventory_hostname in __recover_quorum_chosen.storage else __swarm_info }}"
  when: __recover_quorum_chosen.survivor | length > 0

- name: Check the survivor and predict the impact on applications
  quorate.swarm.swarm_recover:
    preview: true
    escrow_cluster_id: "{{ __recover_quorum_chosen.cluster_id }}"
    host_storage: &storage "{{ __recover_quorum_chosen.storage.values() | list + __swarm_hosts.storage }}"
    move_address: "{{ lookup('quorate.swarm.setting', 'recover_quorum_move_address') }}"
    advertise_address: "{{ __recover_quorum_chosen.network.advertise_address }}"
    listen_address: "{{ __recover_quorum_chosen.network.listen_address }}"
    data_path_address: "{{ __recover_quorum_chosen.network.data_path_address }}"
    settle_timeout: 0
  check_mode: true
  register: __recover_quorum_preview
  delegate_to: "{{ __recover_quorum_chosen.survivor | default(inventory_hostname, true) }}"
  run_once: true
  when: __recover_quorum_chosen.previews

- name: Find out what remains to be done in a swarm with a quorum
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: preview_return
  vars: # noqa var-naming[no-role-prefix] -- options of the plan
    __bring_nodes_back_host_fixed: "{{ __recover_quorum_chosen.preview_on }}"
    __bring_nodes_back_join_fixed: "{{ lookup('quorate.swarm.setting', 'recover_quorum_join') }}"
    __bring_nodes_back_skip_start_fixed: "{{ __swarm_wake.skip_start }}"
    bring_nodes_back_worker_timeout: "{{ lookup('quorate.swarm.setting', 'recover_quorum_worker_timeout') }}"
  when: __recover_quorum_chosen.preview_on | length > 0

- name: Plan the quorum recovery # fails here if there is work, unless recover_quorum_confirmed
  quorate.swarm.swarm_plan:
    operation: recover_quorum
  register: __recover_quorum_plan
  run_once: true

- name: Clean up after a recovery that a power failure interrupted # with a quorum, the module does nothing else
  quorate.swarm.swarm_recover:
    settle_timeout: 10
  when: inventory_hostname in __recover_quorum_plan.with_quorum

- name: Recover the quorum on one manager, while the engines of the other survivors are stopped
  when: __recover_quorum_plan.force_on | length > 0
  block:
    - name: Stop the engine of each other survivor
      quorate.swarm.swarm_engine:
        state: stopped
        allow_unstartable: true # its raft store will be replaced, and the plan has checked its configuration
        dead_man_timeout: "{{ __recover_quorum_plan.restart_after }}" # by then the recovery has finished or was undone
      register: __recover_quorum_stopped
      when: inventory_hostname in __recover_quorum_plan.stop

    - name: Verify that the other survivors are stopped
      quorate.swarm.swarm_plan:
        operation: recover_quorum
        phase: stopped
      run_once: true
      when: __recover_quorum_plan.stop | length > 0

    - name: "Force a new cluster on the surviving manager"
      quorate.swarm.swarm_recover:
        escrow_cluster_id: "{{ __recover_quorum_plan.cluster_id }}"
        down_managers: "{{ __recover_quorum_plan.fenced }}"
        host_storage: *storage
        move_address: "{{ lookup('quorate.swarm.setting', 'recover_quorum_move_address') }}"
        advertise_address: "{{ __recover_quorum_plan.network.advertise_address }}"
        listen_address: "{{ __recover_quorum_plan.network.listen_address }}"
        data_path_address: "{{ __recover_quorum_plan.network.data_path_address }}"
        keep_parked: true # until the other nodes are back
        settle_timeout: 0 # no election can be running: all others who could vote are stopped or lost
      register: __recover_quorum_result
      delegate_to: "{{ __recover_quorum_plan.force_on | default(inventory_hostname, true) }}"
      run_once: true # so that a failure ends the run for all hosts

    - name: Say that the swarm accepts writes
      quorate.swarm.swarm_plan:
        operation: recover_quorum
        phase: writable
      run_once: true
  always:
    - name: Start the engine of each other survivor again # fewer than a majority: they follow the recovered one
      quorate.swarm.swarm_engine:
        state: started
        drained: true # overlay networks are unavailable until it has followed
      loop: "{{ __recover_quorum_plan.stop }}"
      loop_control:
        loop_var: __recover_quorum_stopped_host
      delegate_to: "{{ __recover_quorum_stopped_host | default(inventory_hostname) }}"
      run_once: true # when a task with run_once has failed, no other host comes here
      ignore_errors: true # noqa ignore-errors -- one with a damaged state joins again, or is named in the report

- name: Bring the other nodes back
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: bring_nodes_back
  vars: # noqa var-naming[no-role-prefix] -- options of the plan
    __bring_nodes_back_host_fixed: "{{ __recover_quorum_plan.through }}"
    __bring_nodes_back_join_fixed: "{{ lookup('quorate.swarm.setting', 'recover_quorum_join') }}"
    __bring_nodes_back_skip_start_fixed: "{{ __recover_quorum_plan.skip_start }}"
    bring_nodes_back_return_timeout: "{{ lookup('quorate.swarm.setting', 'recover_quorum_return_timeout') }}"
    bring_nodes_back_worker_timeout: "{{ lookup('quorate.swarm.setting', 'recover_quorum_worker_timeout') }}"
  when: __recover_quorum_plan.through | length > 0

- name: Start the standalone containers of the other survivors, and heal a node that stays down
  quorate.swarm.swarm_engine:
    state: ready
  register: __recover_quorum_ready
  throttle: 1
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report fails
  when: inventory_hostname in __recover_quorum_plan.finish

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: recover_quorum
    __swarm_first_info: __swarm_info
    __swarm_started_services: >-
      {{ hostvars[__swarm_managers.through.host].__swarm_after.services | default([], true)
         | selectattr('running') | map(attribute='id') | list }}
  when: __recover_quorum_plan.through | length > 0

- name: Report the swarm's status
  quorate.swarm.swarm_plan:
    operation: recover_quorum
    phase: report
  register: __recover_quorum_report
  run_once: true
  when: __recover_quorum_plan.through | length > 0

- name: Fail if managers are missing, or the applications do not work as they should
  ansible.builtin.fail:
    msg: "{{ (__recover_quorum_report.failures + __swarm_applications.failures | default([])) | join('\n') }}"
  run_once: true
  when: __recover_quorum_report.failures | default([]) + __swarm_applications.failures | default([]) != []
