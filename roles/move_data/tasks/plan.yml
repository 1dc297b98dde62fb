---
# Other roles register their own __swarm_move_request before this file, and include apply.yml after their checks.
- name: Find the data of the services
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: sources
  register: __move_data_sources
  run_once: true

- name: Measure the data
  quorate.swarm.swarm_data_move:
    state: inspected
    side: source
    move: "{{ __move_data_sources.steps[inventory_hostname].move or {} }}"
    required_paths: "{{ __move_data_sources.steps[inventory_hostname].required_paths }}"
    data: "{{ __move_data_sources.steps[inventory_hostname].data }}"
    private_paths: "{{ __move_data_sources.steps[inventory_hostname].private_paths }}"
  check_mode: true
  register: __move_data_measured
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __move_data_sources.steps

- name: Find the possible targets
  quorate.swarm.swarm_plan:
    operation: move_data
    phase: candidates
  register: __move_data_candidates
  run_once: true

- name: Check the space, the images and the paths of the targets
  quorate.swarm.swarm_data_move:
    state: inspected
    side: target
    data: "{{ __move_data_candidates.steps[inventory_hostname].data }}"
    images: "{{ __move_data_candidates.steps[inventory_hostname].images }}"
    required_paths: "{{ __move_data_candidates.steps[inventory_hostname].required_paths }}"
    private_paths: "{{ __move_data_candidates.steps[inventory_hostname].private_paths }}"
  check_mode: true
  register: __move_data_inspected
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
  when: inventory_hostname in __move_data_candidates.steps

- name: Choose the targets
  quorate.swarm.swarm_plan:
    operation: move_data
  register: __swarm_moves
  run_once: true
