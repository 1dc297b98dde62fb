---
# What to do is decided in plugins/plugin_utils/plans/recover_quorum.py, where the facts of each plan are explained.
- name: Bring back what is only stopped or locked
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: wake
  vars:
    swarm_operation: recover_quorum
    swarm_gather: [nodes, disk]

- name: Decide how the swarm gets its quorum back # a new cluster needs recover_quorum_confirmed
  quorate.swarm.swarm_plan:
    operation: recover_quorum
    seen: [__swarm_info, __swarm_later, __swarm_wake] # of the task file wake
  register: __recover_quorum_plan
  run_once: true

- name: Clean up after a recovery that was cut off by a power failure # with a quorum, the module does nothing else
  quorate.swarm.swarm_recover:
    settle_timeout: 10
  when: inventory_hostname in __recover_quorum_plan.with_quorum

- name: Recover the quorum on one manager, while the engines of the other survivors are stopped
  when: __recover_quorum_plan.force_on | length > 0
  block:
    - name: Stop the engine of each other survivor
      quorate.swarm.swarm_engine:
        state: stopped
        dead_man_timeout: "{{ __recover_quorum_plan.restart_after }}" # by then the recovery has finished or was undone
      register: __recover_quorum_stopped
      when: inventory_hostname in __recover_quorum_plan.stop

    - name: Check that all of them are stopped
      quorate.swarm.swarm_plan:
        operation: recover_quorum
        phase: stopped
        seen: [__recover_quorum_plan, __recover_quorum_stopped]
      run_once: true
      when: __recover_quorum_plan.stop | length > 0

    - name: "Force a new cluster: start the engine on a copy of its state, lead alone, compare"
      quorate.swarm.swarm_recover:
        escrow_cluster_id: "{{ __recover_quorum_plan.cluster_id }}"
        down_managers: "{{ __recover_quorum_plan.fenced }}"
        settle_timeout: 0 # no election can be running: all others who could vote are stopped or lost
      register: __recover_quorum_result
      delegate_to: "{{ __recover_quorum_plan.force_on or inventory_hostname }}"
      run_once: true # so that a failure ends the run for all hosts
  always:
    - name: Start the engine of each other survivor again # fewer than a majority: they follow the recovered one
      quorate.swarm.swarm_engine:
        state: started
      loop: "{{ __recover_quorum_plan.stop }}"
      delegate_to: "{{ item }}"
      run_once: true # when a task with run_once has failed, no other host comes here

- name: Bring the other nodes back
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: bring_nodes_back
  vars:
    bring_nodes_back_host: "{{ __recover_quorum_plan.through }}" # noqa var-naming[no-role-prefix]
  when: __recover_quorum_plan.through | length > 0

- name: Report how the swarm is now
  quorate.swarm.swarm_plan:
    operation: recover_quorum
    phase: report
    seen: [__swarm_info, __swarm_later, __swarm_managers, __swarm_joined, __swarm_after, __recover_quorum_plan,
           __recover_quorum_result, __swarm_workers, __swarm_replaced, __swarm_released]
  register: __recover_quorum_report
  run_once: true
  when: __recover_quorum_plan.through | length > 0

- name: Fail when not all managers are back
  ansible.builtin.fail:
    msg: "{{ __recover_quorum_report.failures | join('\n') }}"
  run_once: true
  when: __recover_quorum_report.failures | default([]) | length > 0
