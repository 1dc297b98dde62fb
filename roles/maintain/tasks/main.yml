---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml
  any_errors_fatal: true # no node is maintained while the options of another are wrong

- name: Validate maintain_tasks # first, because even skipped tasks overwrite the variables that they register
  any_errors_fatal: true
  when: lookup('quorate.swarm.setting', 'maintain_tasks') | length > 0
  block:
    - name: Load the custom tasks without running them
      ansible.builtin.include_tasks:
        file: "{{ lookup('quorate.swarm.setting', 'maintain_tasks') | realpath }}"
        apply:
          when: false

    - name: Check that the notified handlers exist
      quorate.swarm.swarm_handlers:
        tasks_file: "{{ lookup('quorate.swarm.setting', 'maintain_tasks') | realpath }}"

- name: Check the health of every swarm
  ansible.builtin.include_role:
    name: quorate.swarm.health
    tasks_from: judge
  vars:
    __health_fault_tolerance_default: 1 # a single manager is healthy, but maintaining it is an outage

- name: List the available package upgrades
  quorate.swarm.swarm_info:
    gather: [packages, reboot, engine_setup]
    settle_timeout: 0
  register: __maintain_packages
  timeout: 600
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plan leaves such a host out
  when: >-
    lookup('quorate.swarm.setting', 'maintain_packages') == 'all'
    or lookup('quorate.swarm.setting', 'maintain_engine_version') | string | length > 0

- name: Decide which nodes are maintained, and in which order
  quorate.swarm.swarm_plan:
    operation: maintain
  register: __maintain_plan
  run_once: true

- name: Require confirmation for the tasks that are not modules of this collection
  ansible.builtin.fail:
    msg: Nothing was changed, because the plan was not confirmed.
  any_errors_fatal: true
  when:
    - inventory_hostname in __maintain_plan.nodes
    - not (lookup('quorate.swarm.setting', 'maintain_confirmed') | bool or ansible_check_mode)

- name: Resume the nodes that an earlier run left in maintenance
  ansible.builtin.include_tasks: round.yml
  vars:
    __maintain_group: begun
  loop: "{{ __maintain_plan.attends.begun[inventory_hostname] | default([]) }}"
  loop_control: &round
    loop_var: __maintain_round

- name: Back up the swarms before the next node
  when: __maintain_plan.fresh | length > 0
  block:
    - name: Back up one manager of each swarm
      ansible.builtin.include_role:
        name: quorate.swarm.backup
        rolespec_validate: false
      vars:
        __swarm_only_hosts: "{{ __maintain_plan.fresh }}"
        backup_method: hot # every engine is stopped once, and not twice
        __backup_method_fixed: "{{ backup_method or 'hot' }}" # also after an empty survey answer
  rescue:
    - name: Continue with the swarms that were backed up
      ansible.builtin.debug:
        msg: Only the swarms with a good backup will be maintained.
      run_once: true

- name: Keep the backup's report, whose name the custom tasks may register too
  ansible.builtin.set_fact:
    __maintain_backup_result: "{{ backup_result | default({'skipped': true}) }}"
  when: __maintain_plan.fresh | length > 0
  run_once: true

- name: Decide which swarms need a test restore
  quorate.swarm.swarm_plan:
    operation: maintain
    phase: rehearse
  register: __maintain_rehearsal
  run_once: true

- name: Download the packages before draining any node
  ansible.builtin.command:
    argv: "{{ __maintain_plan.nodes[inventory_hostname].fetch }}"
  environment:
    LC_ALL: C
  register: __maintain_fetched
  until: "'Could not get lock' not in __maintain_fetched.stderr | default('')" # apt does not wait for its download lock
  retries: 30
  delay: 10
  changed_when: false
  when: (__maintain_plan.nodes[inventory_hostname] | default({})).fetch | default([]) | length > 0

- name: Test-restore each archive with the new engine
  quorate.swarm.swarm_backup_info:
    archive: "{{ __maintain_rehearsal.steps[inventory_hostname].archive }}"
    level: boot
    engine_packages: "{{ __maintain_rehearsal.steps[inventory_hostname].packages }}"
    escrow_cluster_id: "{{ __maintain_rehearsal.steps[inventory_hostname].cluster_id }}"
  register: __maintain_rehearsed
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- that swarm is left alone, and the report has it
  when: inventory_hostname in __maintain_rehearsal.steps

- name: Maintain the followers, one at a time
  ansible.builtin.include_tasks: round.yml
  vars:
    __maintain_group: followers
  loop: "{{ __maintain_plan.attends.followers[inventory_hostname] | default([]) }}"
  loop_control: *round

- name: Maintain the leader
  ansible.builtin.include_tasks: round.yml
  vars:
    __maintain_group: leader
  loop: "{{ __maintain_plan.attends.leader[inventory_hostname] | default([]) }}"
  loop_control: *round

- name: Maintain the workers
  ansible.builtin.include_tasks: round.yml
  vars:
    __maintain_group: workers
  loop: "{{ __maintain_plan.attends.workers[inventory_hostname] | default([]) }}"
  loop_control: *round

- name: Read the final state of the nodes
  quorate.swarm.swarm_info:
    gather: [nodes]
  register: __maintain_now
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- another manager says it
  when: inventory_hostname in __maintain_plan.managers

- name: Find the nodes that unreachable hosts left in maintenance
  quorate.swarm.swarm_plan:
    operation: maintain
    phase: clean_up
  register: __maintain_left
  run_once: true

- name: Return those nodes to service if they are ready
  quorate.swarm.swarm_maintenance:
    state: ended
    node: "{{ __maintain_abandoned_node.id }}"
    run: "{{ __maintain_plan.run }}"
    wait_timeout: 30
  loop: "{{ __maintain_left.steps[inventory_hostname] | default([]) }}"
  loop_control:
    loop_var: __maintain_abandoned_node
    label: "{{ __maintain_abandoned_node.name }}"
  register: __maintain_rest
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report has it

- name: Check the applications on all hosts
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: maintain
    __swarm_is_confirmed: true
    __swarm_first_info: __health_info
  when: __maintain_plan.nodes | length > 0

- name: Report the result for each node
  quorate.swarm.swarm_plan:
    operation: maintain
    phase: report
  register: __maintain_report
  run_once: true

- name: Rebalance the uneven services
  ansible.builtin.include_role:
    name: quorate.swarm.rebalance
    rolespec_validate: false
  vars:
    rebalance_services: ["*"]
    __swarm_only_hosts: "{{ __maintain_report.rebalance }}"
  when: __maintain_report.rebalance | length > 0
  run_once: "{{ not __maintain_report.rebalance | default(false) }}" # skipped once, not for each host
