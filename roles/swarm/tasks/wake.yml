---
# For a play with all managers and workers. Starts and unlocks what only needs that, and waits for a quorum and for
# managers that come back by themselves. __swarm_operation has the plan for it, __swarm_gather is asked of each host.
- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: "{{ __swarm_gather }}"
    settle_timeout: 0
  register: __swarm_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plans handle hosts that do not answer

- name: Inspect the hosts outside the play
  ansible.builtin.include_tasks: delegated/look.yml
  vars:
    __swarm_look_seconds: 0
  when: __swarm_delegates | default([]) | length > 0
  run_once: "{{ not __swarm_delegates | default([]) }}"

- name: Plan engine starts, unlocks and waits
  quorate.swarm.swarm_plan:
    operation: "{{ __swarm_operation }}"
    phase: wake
  register: __swarm_wake
  run_once: true

- name: Start the engine
  quorate.swarm.swarm_engine:
    state: "{{ __swarm_wake.start[inventory_hostname] }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __swarm_wake.start
  run_once: "{{ not __swarm_wake.start }}"

- name: Unlock the manager
  quorate.swarm.swarm_unlock:
    escrow_cluster_id: "{{ __swarm_wake.cluster_id }}"
    wait_timeout: 10
    hold_tasks: "{{ __swarm_wake.holds_tasks }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __swarm_wake.unlock
  run_once: "{{ not __swarm_wake.unlock }}"

- name: Start and unlock the hosts outside the play
  ansible.builtin.include_tasks: delegated/wake.yml
  when: __swarm_delegates | default([]) | length > 0
  run_once: "{{ not __swarm_delegates | default([]) }}"

- name: Hold the tasks with local data as soon as the quorum returns
  quorate.swarm.swarm_hold:
    after_outage: true
    wait_timeout: 30
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan handles a missing quorum
  when:
    - __swarm_wake.holds_tasks
    - inventory_hostname in __swarm_wake.ask
  run_once: "{{ not __swarm_wake.holds_tasks }}"

- name: "Wait up to {{ __swarm_wake.seconds }} s for {{ __swarm_wake.goal }}"
  # noqa name[template] -- the callback shows this name during the wait
  quorate.swarm.swarm_info:
    gather: "{{ __swarm_gather }}"
    settle_timeout: "{{ __swarm_wake.seconds }}"
    await_nodes: "{{ __swarm_wake.awaited or omit }}"
    await_settled: false
  register: __swarm_later
  until: __swarm_later.state | default('') not in __swarm_wake.transient_states
  retries: 5
  delay: 4
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __swarm_wake.ask
  run_once: "{{ not __swarm_wake.ask }}"
