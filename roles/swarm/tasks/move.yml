---
# For a play with all managers and workers. Gives the manager swarm_moved_host a raft address of its host; where it
# is the only one, a second manager joins before. The host is lent the old address as long as the quorum needs it.
- name: Note which manager moves
  ansible.builtin.set_fact:
    __swarm_moving:
      host: "{{ swarm_moved_host }}"
  run_once: true

- name: Look at every host
  quorate.swarm.swarm_info: &look
    gather: [nodes, identity, addresses, workloads, volumes, start]
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- whether that is an obstacle, the plan says

- name: Look at the hosts outside the play
  ansible.builtin.include_tasks: delegated/look.yml
  when: __swarm_delegates | default([]) | length > 0

- name: Decide what it needs before it can leave
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: prepare
    seen: [__swarm_moving, __swarm_info]
  register: __swarm_prepare
  run_once: true

- name: Lend the host the address by which its swarm knows it
  quorate.swarm.swarm_address:
    interface: "{{ __swarm_prepare.interface or omit }}"
    prefix: "{{ __swarm_prepare.prefix or omit }}"
  loop: "{{ __swarm_prepare.lend | list }}"
  delegate_to: "{{ item }}"
  run_once: true

- name: Check that the second manager reaches the first at its old address
  ansible.builtin.wait_for:
    host: "{{ __swarm_prepare.old }}"
    port: "{{ __swarm_prepare.through.address | regex_search('[0-9]+$') | int }}"
    timeout: 30
    msg: >-
      {{ item }} does not reach {{ __swarm_prepare.old }}, which {{ __swarm_prepare.through.host }} has
      for a while. Joined all the same, it would cost the quorum. Open the way, for example with a route to
      {{ __swarm_prepare.old }} through {{ __swarm_prepare.through.address }}, and run again.
  loop: "{{ __swarm_prepare.joining | list }}"
  delegate_to: "{{ item }}"
  run_once: true

- name: Hold the tasks of the second manager
  ansible.builtin.include_tasks: hold.yml
  vars:
    swarm_holding: "{{ __swarm_prepare }}"
  when: __swarm_prepare.holds | length > 0

- name: Let the second manager join
  ansible.builtin.include_tasks: join.yml
  vars:
    swarm_role: manager
    swarm_joining: "{{ __swarm_prepare.joining }}"
    swarm_through: "{{ __swarm_prepare.through }}"
  when: inventory_hostname in __swarm_prepare.joining

- name: Let a second manager outside the play join
  ansible.builtin.include_tasks: delegated/join.yml
  vars:
    swarm_role: manager
    swarm_joining: "{{ __swarm_prepare.joining }}"
    swarm_through: "{{ __swarm_prepare.through }}"
  loop: "{{ __swarm_delegates | default([]) | select('in', __swarm_prepare.joining) | list }}"
  loop_control:
    loop_var: swarm_joiner

- name: "Wait up to {{ __swarm_prepare.seconds }} s for a quorum and for the workers to reconnect"
  # noqa name[template] -- the callback shows this name during the wait
  quorate.swarm.swarm_info:
    <<: *look
    settle_timeout: "{{ __swarm_prepare.seconds }}"
    await_nodes: "{{ __swarm_prepare.awaited }}"
    await_settled: false
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: Look again outside the play
  ansible.builtin.include_tasks: delegated/look.yml
  when: __swarm_delegates | default([]) | length > 0

- name: Decide through which manager it moves
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: move
    seen: [__swarm_moving, __swarm_info, __swarm_joined]
  register: __swarm_move
  run_once: true

- name: Hold its tasks
  ansible.builtin.include_tasks: hold.yml
  vars:
    swarm_holding: "{{ __swarm_move }}"
  when: __swarm_move.holds | length > 0

- name: Take it out of the quorum
  quorate.swarm.swarm_node:
    node: "{{ __swarm_move.demote }}"
    role: worker
  delegate_to: "{{ __swarm_move.through.host }}"
  run_once: true
  when: __swarm_move.demote | length > 0

- name: Let it leave, and join at its own address
  ansible.builtin.include_tasks: join.yml
  vars:
    swarm_role: manager
    swarm_joining: "{{ __swarm_move.joining }}"
    swarm_through: "{{ __swarm_move.through }}"
  when: inventory_hostname in __swarm_move.joining

- name: Let a moving manager outside the play join
  ansible.builtin.include_tasks: delegated/join.yml
  vars:
    swarm_role: manager
    swarm_joining: "{{ __swarm_move.joining }}"
    swarm_through: "{{ __swarm_move.through }}"
  loop: "{{ __swarm_delegates | default([]) | select('in', __swarm_move.joining) | list }}"
  loop_control:
    loop_var: swarm_joiner

- name: Take the lent address back
  quorate.swarm.swarm_address:
    address: "{{ __swarm_move.give_back[item] }}"
    state: absent
  loop: "{{ __swarm_move.give_back | list }}"
  delegate_to: "{{ item }}"
  run_once: true

- name: Look who knows the old address
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses]
    await_nodes: "{{ __swarm_move.expected }}"
    await_settled: false
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: Look for the old address outside the play
  ansible.builtin.include_tasks: delegated/look.yml
  when: __swarm_delegates | default([]) | length > 0

- name: Check that it has moved
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: verify
    seen: [__swarm_moving, __swarm_info, __swarm_prepare, __swarm_joined, __swarm_replaced, __swarm_released]
  run_once: true
