---
# Rejoins the manager __swarm_moved_host at a new address, in a play with all managers and workers. If several managers
# were renumbered, their hosts have the old addresses temporarily, while the quorum needs them.

- name: Record which manager moves
  ansible.builtin.set_fact:
    __swarm_moving:
      host: "{{ __swarm_moved_host }}"
  run_once: true

- name: Inspect every host
  quorate.swarm.swarm_info: &look
    gather: [nodes, identity, addresses, workloads, volumes, storage, start]
    settle_timeout: "{{ 5 if inventory_hostname == __swarm_moved_host else omit }}" # the next inspection waits for it
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Inspect the hosts outside the play
  ansible.builtin.include_tasks: delegated/look.yml
  when: __swarm_delegates | default([]) | length > 0

- name: Plan the preparations for the move
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: prepare
  register: __swarm_prepare
  run_once: true

- name: Add the old Raft address temporarily
  quorate.swarm.swarm_address:
    interface: "{{ __swarm_prepare.interface or omit }}"
    prefix: "{{ __swarm_prepare.prefix or omit }}"
  loop: "{{ __swarm_prepare.add_address_on }}"
  loop_control:
    loop_var: __swarm_address_host
  delegate_to: "{{ __swarm_address_host }}"
  run_once: true

- name: Hold the tasks with local data as soon as the quorum returns
  quorate.swarm.swarm_hold: &hold
    after_outage: true
    wait_timeout: "{{ __swarm_prepare.seconds }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles a missing quorum, and the last check a moved task
  when: inventory_hostname in __swarm_prepare.hold_tasks

- name: Hold them through a manager outside the play
  quorate.swarm.swarm_hold: *hold
  delegate_to: "{{ __swarm_moved_host }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when:
    - __swarm_prepare.hold_tasks | length > 0
    - __swarm_prepare.hold_tasks | intersect(ansible_play_batch) | length == 0

- name: Release those tasks once they run
  quorate.swarm.swarm_hold:
    after_outage: true
    state: absent
  register: __swarm_outage_released
  delegate_to: "{{ __swarm_prepare.release_through or __swarm_moved_host }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner fails
  when: __swarm_prepare.release_through | length > 0

- name: "Wait up to {{ __swarm_prepare.seconds }} s for a quorum"
  # noqa name[template] -- the callback shows this name during the wait
  quorate.swarm.swarm_info:
    <<: *look
    settle_timeout: "{{ 5 if inventory_hostname in __swarm_prepare.unawaited else __swarm_prepare.seconds }}"
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Inspect the hosts outside the play again
  ansible.builtin.include_tasks: delegated/look.yml
  when: __swarm_delegates | default([]) | length > 0

- name: Plan the move
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: move
  register: __swarm_move
  run_once: true

- name: Hold the manager's tasks
  ansible.builtin.include_tasks: hold.yml
  vars:
    __swarm_holding: "{{ __swarm_move }}"
  when: __swarm_move.holds | length > 0

- name: Demote the manager through another one
  quorate.swarm.swarm_node:
    node: "{{ __swarm_move.demote }}"
    role: worker
  delegate_to: "{{ __swarm_move.through.host }}"
  run_once: true
  when: __swarm_move.demote | length > 0

- name: Rejoin the manager at its new address
  ansible.builtin.include_tasks: join.yml
  vars:
    __swarm_role: manager
    __swarm_joining: "{{ __swarm_move.joining }}"
    __swarm_through: "{{ __swarm_move.through }}"
  when: inventory_hostname in __swarm_move.joining

- name: Rejoin a manager outside the play
  ansible.builtin.include_tasks: delegated/join.yml
  vars:
    __swarm_role: manager
    __swarm_joining: "{{ __swarm_move.joining }}"
    __swarm_through: "{{ __swarm_move.through }}"
  loop: "{{ __swarm_delegates | default([]) | select('in', __swarm_move.joining) | list }}"
  loop_control:
    loop_var: __swarm_joiner

- name: Remove the temporary address
  quorate.swarm.swarm_address:
    address: "{{ __swarm_move.remove_addresses[__swarm_address_host] }}"
    state: absent
  loop: "{{ __swarm_move.remove_addresses | list }}"
  loop_control:
    loop_var: __swarm_address_host
  delegate_to: "{{ __swarm_address_host }}"
  run_once: true

- name: Search for uses of the old address
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses]
    await_nodes: "{{ __swarm_move.expected }}"
    await_settled: false
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Search for the old address outside the play
  ansible.builtin.include_tasks: delegated/look.yml
  when: __swarm_delegates | default([]) | length > 0

- name: Verify the move
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: verify
  run_once: true
