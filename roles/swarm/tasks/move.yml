---
# For a play with all managers and workers. Gives the manager in move_manager_hosts a raft address of its host; where it
# is the only one, a second manager joins before. The host is lent the old address as long as the quorum needs it.
- name: Look at every host
  quorate.swarm.swarm_info: &look
    gather: [nodes, identity, addresses, workloads, volumes, start]
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- whether that is an obstacle, the plan says

- name: Decide what it needs before it can leave
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: prepare
    seen: [__swarm_info]
  register: __swarm_prepare
  run_once: true

- name: Lend the host the address by which its swarm knows it
  quorate.swarm.swarm_address:
    interface: "{{ __swarm_prepare.interface or omit }}"
    prefix: "{{ __swarm_prepare.prefix or omit }}"
  when: inventory_hostname in __swarm_prepare.lend

- name: Check that the second manager reaches the first at its old address
  ansible.builtin.wait_for:
    host: "{{ __swarm_prepare.old }}"
    port: "{{ __swarm_prepare.through.address | regex_search('[0-9]+$') | int }}"
    timeout: 30
    msg: >-
      {{ inventory_hostname }} does not reach {{ __swarm_prepare.old }}, which {{ __swarm_prepare.through.host }} has
      for a while. Joined all the same, it would cost the quorum. Open the way, for example with a route to
      {{ __swarm_prepare.old }} through {{ __swarm_prepare.through.address }}, and run again.
  when: inventory_hostname in __swarm_prepare.joining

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

- name: "Look again, when there is a quorum that all workers know, seconds at most: {{ __swarm_prepare.seconds }}"
  quorate.swarm.swarm_info:
    <<: *look
    settle_timeout: "{{ __swarm_prepare.seconds }}"
    await_nodes: "{{ __swarm_prepare.awaited }}"
    await_settled: false
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: Decide through which manager it moves
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: move
    seen: [__swarm_info, __swarm_joined]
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

- name: Take the lent address back
  quorate.swarm.swarm_address:
    address: "{{ __swarm_move.give_back[inventory_hostname] }}"
    state: absent
  when: inventory_hostname in __swarm_move.give_back

- name: Look who knows the old address
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses]
    await_nodes: "{{ __swarm_move.expected }}"
    await_settled: false
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: Check that it has moved
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: verify
    seen: [__swarm_info, __swarm_prepare, __swarm_joined, __swarm_replaced, __swarm_released]
  run_once: true
