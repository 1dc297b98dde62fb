---
# For a play with all managers and workers. Brings them back into the swarm of the manager bring_nodes_back_host, or
# into the only one that has a quorum. The operation reports the outcome, in its phase report.
- name: Start stopped engines and unlock locked managers
  ansible.builtin.include_tasks: wake.yml
  vars:
    __swarm_operation: bring_nodes_back
    __swarm_gather: >-
      {{ ['nodes', 'identity', 'addresses', 'workloads', 'volumes'] + __swarm_also_gather | default(['storage']) }}

- name: Decide which managers join
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: managers
  register: __swarm_managers
  run_once: true

- name: Hold the tasks of the joining managers
  ansible.builtin.include_tasks: hold.yml
  vars:
    __swarm_holding: "{{ __swarm_managers }}"
  when: __swarm_managers.holds | length > 0
  run_once: "{{ not __swarm_managers.holds }}"

- name: Join the new workers
  ansible.builtin.include_tasks: join.yml
  vars:
    __swarm_role: worker
    __swarm_joining: "{{ __swarm_managers.first_workers }}"
    __swarm_may_be_held: "{{ __swarm_managers.may_be_held }}"
    __swarm_through: "{{ __swarm_managers.through }}"
  when: inventory_hostname in __swarm_managers.first_workers
  run_once: "{{ not __swarm_managers.first_workers }}"

- name: Start the services that need no further manager
  ansible.builtin.include_tasks: start_early.yml
  vars:
    __swarm_early_start: "{{ __swarm_managers.early_start }}"
  when: __swarm_managers.early_start is not none
  run_once: "{{ __swarm_managers.early_start is none }}"

- name: Join the managers
  ansible.builtin.include_tasks: join.yml
  vars:
    __swarm_role: manager
    __swarm_joining: "{{ __swarm_managers.joining }}"
    __swarm_may_be_held: "{{ __swarm_managers.may_be_held }}"
    __swarm_through: "{{ __swarm_managers.through }}"
  when: inventory_hostname in __swarm_managers.joining

- name: Join the managers outside the play
  ansible.builtin.include_tasks: delegated/join.yml
  vars:
    __swarm_role: manager
    __swarm_joining: "{{ __swarm_managers.joining }}"
    __swarm_through: "{{ __swarm_managers.through }}"
  loop: "{{ __swarm_delegates | default([]) | select('in', __swarm_managers.joining) | list }}"
  loop_control:
    loop_var: __swarm_joiner
  when: inventory_hostname == __swarm_managers.through.host
  run_once: "{{ not __swarm_delegates | default([]) }}"

- name: Decide which nodes can reconnect by themselves
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: wait
  register: __swarm_wait
  run_once: true

- name: Start the services that need none of the awaited nodes
  ansible.builtin.include_tasks: start_early.yml
  vars:
    __swarm_early_start: "{{ __swarm_wait.early_start }}"
  when: __swarm_wait.early_start is not none
  run_once: "{{ __swarm_wait.early_start is none }}"

- name: Point workers at the managers' new addresses
  ansible.builtin.include_tasks: reconnect.yml
  vars:
    __swarm_restarts: "{{ __swarm_wait }}"
  when: __swarm_wait.reconnect | length > 0
  run_once: "{{ not __swarm_wait.reconnect }}"

- name: "Wait up to {{ __swarm_wait.seconds }} s for {{ __swarm_wait.goal }}"
  # noqa name[template] -- the callback shows this name during the wait
  quorate.swarm.swarm_info:
    gather: [nodes, workloads]
    settle_timeout: "{{ __swarm_wait.seconds }}"
    await_nodes: "{{ __swarm_wait.awaited }}"
    await_settled: false
  register: __swarm_back
  when:
    - inventory_hostname == __swarm_managers.through.host
    - __swarm_wait.awaited | length > 0
  run_once: "{{ not __swarm_wait.awaited }}"

- name: Decide which workers join
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: workers
  register: __swarm_workers
  run_once: true

- name: Make the leader step down if it lists reachable managers as Down
  quorate.swarm.swarm_node:
    node: "{{ __swarm_workers.leader }}"
    step_down: true
  ignore_errors: true # noqa ignore-errors -- the report shows the nodes
  delegate_to: "{{ __swarm_workers.steps_down_on or inventory_hostname }}"
  run_once: true
  when: __swarm_workers.steps_down_on | length > 0

- name: Hold the tasks of the workers
  ansible.builtin.include_tasks: hold.yml
  vars:
    __swarm_holding: "{{ __swarm_workers }}"
  when: __swarm_workers.holds | length > 0
  run_once: "{{ not __swarm_workers.holds }}"

- name: Join the workers
  ansible.builtin.include_tasks: join.yml
  vars:
    __swarm_role: worker
    __swarm_joining: "{{ __swarm_workers.joining }}"
    __swarm_may_be_held: "{{ __swarm_workers.may_be_held }}"
    __swarm_through: "{{ __swarm_managers.through }}"
  when: inventory_hostname in __swarm_workers.joining
  run_once: "{{ not __swarm_workers.joining }}"

- name: Join the workers outside the play
  ansible.builtin.include_tasks: delegated/join.yml
  vars:
    __swarm_role: worker
    __swarm_joining: "{{ __swarm_workers.joining }}"
    __swarm_through: "{{ __swarm_managers.through }}"
  loop: "{{ __swarm_delegates | default([]) | select('in', __swarm_workers.joining) | list }}"
  loop_control:
    loop_var: __swarm_joiner
  when: inventory_hostname == __swarm_managers.through.host
  run_once: "{{ not __swarm_delegates | default([]) }}"

- name: Remove the node entries of lost managers
  quorate.swarm.swarm_node:
    node: "{{ __swarm_node.id }}"
    state: absent
    force: true
  loop: "{{ __swarm_managers.gone }}"
  loop_control:
    loop_var: __swarm_node
    label: "{{ __swarm_node.name }}"
  ignore_errors: true # noqa ignore-errors -- the report has what is left
  when: inventory_hostname == __swarm_managers.through.host
  run_once: "{{ not __swarm_managers.gone }}"

- name: Release the tasks that were held when the quorum returned
  quorate.swarm.swarm_hold:
    after_outage: true
    state: absent
  register: __swarm_outage_released
  ignore_errors: true # noqa ignore-errors -- the report fails
  when:
    - inventory_hostname == __swarm_managers.through.host
    - __swarm_workers.releases_tasks
  run_once: "{{ not __swarm_workers.releases_tasks }}"

- name: Reconnect the nodes to the overlay networks
  quorate.swarm.swarm_gossip:
  register: __swarm_peers
  delegate_to: "{{ __swarm_managers.through.host }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- the check of the applications names the nodes that stay outside

- name: Restart the workers that stay outside the gossip
  ansible.builtin.include_tasks: gossip.yml
  when: __swarm_peers.absent | default([]) | length > 0
  run_once: "{{ not __swarm_peers.absent | default([]) }}"

- name: Restore the data for which the swarm has not waited
  ansible.builtin.include_tasks: late_data.yml
  when: __swarm_late_data | default({}) | length > 0
  run_once: "{{ not __swarm_late_data | default({}) }}"

- name: Release parked services
  ansible.builtin.include_tasks: unpark.yml
  vars:
    __swarm_awaits_data: "{{ __swarm_late_data | default({}) | length > 0 and __swarm_late_outcome.problems != [] }}"

- name: Read the final state of the swarm
  quorate.swarm.swarm_info:
    gather: [nodes, services, networks, secrets, configs]
    await_nodes: "{{ __swarm_workers.expected }}"
    await_settled: false
  register: __swarm_after
  when: inventory_hostname == __swarm_managers.through.host

- name: Start the standalone containers that waited for the swarm
  quorate.swarm.swarm_engine:
    state: ready
  throttle: 1 # it may restart a manager
  ignore_unreachable: true
  when:
    - inventory_hostname in __swarm_wake.start
    - not ansible_check_mode

- name: Start the standalone containers of hosts outside the play
  ansible.builtin.include_tasks: delegated/ready.yml
  when: __swarm_delegates | default([]) | length > 0
  run_once: "{{ not __swarm_delegates | default([]) }}"
