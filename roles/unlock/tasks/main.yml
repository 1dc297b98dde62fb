---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Gather the state of every manager
  quorate.swarm.swarm_info:
    gather: [nodes, identity, containers, applications, overlay]
    settle_timeout: 0
  register: __unlock_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that cannot answer is reported at the end

- name: Select the managers to unlock
  quorate.swarm.swarm_plan:
    operation: unlock
  register: __unlock_plan
  run_once: true

# Wait only briefly, so that managers beyond the number of forks get their turn: a quorum may need them.
- name: Unlock the managers
  quorate.swarm.swarm_unlock:
    escrow_cluster_id: "{{ __unlock_plan.steps[inventory_hostname] }}"
    wait_timeout: 3
    hold_tasks: "{{ inventory_hostname in __unlock_plan.hold_tasks }}"
  register: __unlock_tried
  timeout: 60 # a frozen host lets an old connection hang
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a manager that stays locked is reported at the end, with its swarm
  when: inventory_hostname in __unlock_plan.steps

- name: Select the managers that wait for a quorum
  quorate.swarm.swarm_plan:
    operation: unlock
    phase: wait
  register: __unlock_wait
  run_once: true

- name: Wait for the quorum
  quorate.swarm.swarm_unlock:
    wait_timeout: "{{ __unlock_wait.steps[inventory_hostname] }}"
    hold_tasks: "{{ inventory_hostname in __unlock_plan.hold_tasks }}"
  register: __unlock_waited
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __unlock_wait.steps

- name: Select the engines to restart or check
  quorate.swarm.swarm_plan:
    operation: unlock
    phase: follow_up
  register: __unlock_follow_up
  run_once: true

- name: Hold the remaining tasks with local data on their nodes
  quorate.swarm.swarm_hold:
    after_outage: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the check of the applications names a task that has moved
  when: inventory_hostname in __unlock_follow_up.hold_tasks

- name: Restart engines that are blocked by the unlock
  quorate.swarm.swarm_engine:
    state: restarted
  register: __unlock_restarted
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __unlock_follow_up.restart

- name: Check for managers that stay down, and for standalone containers that waited for the unlock
  quorate.swarm.swarm_engine:
    state: ready
  check_mode: true
  changed_when: false
  register: __unlock_checked
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __unlock_follow_up.inspect

- name: Select the managers with an unfinished restart
  quorate.swarm.swarm_plan:
    operation: unlock
    phase: complete
  register: __unlock_completion
  run_once: true

- name: Restart managers that stay down, and start the standalone containers
  quorate.swarm.swarm_engine:
    state: ready
  throttle: 1 # two managers never restart at once
  register: __unlock_completed
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __unlock_completion.hosts

- name: Wait for the held tasks, and release them
  quorate.swarm.swarm_hold:
    after_outage: true
    state: absent
  register: __unlock_outage_released
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report fails
  when: inventory_hostname in __unlock_follow_up.release_tasks

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: unlock
    __swarm_first_info: __unlock_info
  when: __unlock_follow_up.has_quorum # also if an interrupted run has unlocked the managers

- name: Report the result for each swarm and host
  quorate.swarm.swarm_plan:
    operation: unlock
    phase: report
  run_once: true

- name: Fail if the applications do not work as they should
  ansible.builtin.fail:
    msg: "{{ __swarm_applications.failures | join('\n') }}"
  run_once: true
  when:
    - __unlock_follow_up.has_quorum
    - __swarm_applications.failures | default([]) | length > 0
