---
# Restores the data of __swarm_data_plan on all hosts at once. Data that exists stays. A host that fails ends the run.
# A single copy or image that fails does not: __swarm_data_outcome has it, for the report.
#   __swarm_operation  the operation's name
#   __swarm_data_postponed  optional: the snapshots of each host that are left to late_data.yml
#   __swarm_data_existing  optional: set_aside to replace data that exists
- name: Restore the images and the volumes
  quorate.swarm.swarm_data_restore:
    snapshots: "{{ __swarm_data_plan.hosts[inventory_hostname].snapshots }}"
    images: "{{ __swarm_data_plan.hosts[inventory_hostname].images }}"
    routes: "{{ __swarm_data_plan.hosts[inventory_hostname].routes }}"
    required_paths: "{{ __swarm_data_plan.hosts[inventory_hostname].required_paths | list }}"
    postponed: "{{ __swarm_data_postponed[inventory_hostname] | default([]) }}"
    existing: "{{ __swarm_data_existing | default(omit) }}"
    keep_going: true
  register: __swarm_data_restored
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next task fails for all hosts
  when: inventory_hostname in __swarm_data_plan.hosts

- name: Check that every host has its data
  quorate.swarm.swarm_plan:
    operation: "{{ __swarm_operation }}"
    phase: data_restored
  register: __swarm_data_outcome
  run_once: true
