---
# Workers come first: a leader reschedules the tasks of a worker that has not reconnected within 30 seconds.
- name: Repair the workers
  ansible.builtin.include_tasks: workers.yml
  when: not __repair_plan.workers_last

- name: Repair the files of the manager
  quorate.swarm.swarm_repair:
    <<: &of_host
      task_database_limit: "{{ lookup('quorate.swarm.setting', 'repair_task_database_limit') }}"
      advertise_address: "{{ __repair_host.advertise_address }}"
      listen_address: "{{ __repair_host.listen_address }}"
      data_path_address: "{{ __repair_host.data_path_address }}"
    escrow_cluster_id: "{{ __repair_host.keys_of }}"
    hold_tasks: "{{ __repair_plan.holds_tasks }}"
  vars:
    __repair_host: "{{ __repair_begin.hosts[inventory_hostname] }}"
  register: __repair_of_members
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __repair_plan.choice.members

- name: Hold the tasks with local data if the quorum has returned
  quorate.swarm.swarm_hold:
    after_outage: true
    wait_timeout: 10
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the quorum may need managers that are started later
  when:
    - __repair_plan.holds_tasks
    - inventory_hostname in __repair_plan.choice.members

- name: Stop the engine of each other manager
  quorate.swarm.swarm_engine:
    state: stopped
    allow_unstartable: true # its state will be replaced
    dead_man_timeout: "{{ __repair_plan.stop[inventory_hostname] }}"
  register: __repair_stopped
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next task fails
  when: inventory_hostname in __repair_plan.stop

- name: Verify that the other managers are stopped
  quorate.swarm.swarm_plan:
    operation: repair
    phase: stopped
  run_once: true
  when: __repair_plan.stop | length > 0

- name: Repair a copy of the swarm state, test it, and start Docker on it
  quorate.swarm.swarm_repair:
    <<: *of_host
    escrow_cluster_id: "{{ __repair_plan.choice.cluster_id }}"
    allow_dropping_committed: "{{ lookup('quorate.swarm.setting', 'repair_allow_dropping_committed') }}"
    force_new_cluster: "{{ __repair_plan.choice.force }}"
    down_managers: "{{ __repair_plan.fenced }}"
    host_storage: "{{ __swarm_hosts.storage }}"
    keep_parked: true # until the other nodes are back
  vars:
    __repair_host: "{{ __repair_begin.hosts[__repair_plan.choice.alone] }}"
  register: __repair_alone
  delegate_to: "{{ __repair_plan.choice.alone or inventory_hostname }}"
  run_once: true # so that a failure ends the run for all hosts
  when: __repair_plan.choice.alone | length > 0

# Services with local data are parked by now. The former leader would have moved the tasks of a restarted worker.
- name: Give the workers the extended root CA
  ansible.builtin.include_tasks: workers.yml
  when: __repair_plan.workers_last

- name: Report the repairs
  quorate.swarm.swarm_plan:
    operation: repair
    phase: repaired
  run_once: true
