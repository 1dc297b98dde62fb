---
# Finds out what each host of __swarm_data_plan would restore, and whether it can. It changes nothing.
#   __swarm_data_existing  optional: set_aside to replace data that exists
#   __swarm_data_users     optional: the IDs of the services that will be stopped for that
- name: Check the repository, the snapshots and the free space
  quorate.swarm.swarm_data_restore:
    snapshots: "{{ __swarm_data_plan.hosts[inventory_hostname].snapshots }}"
    images: "{{ __swarm_data_plan.hosts[inventory_hostname].images }}"
    routes: "{{ __swarm_data_plan.hosts[inventory_hostname].routes }}"
    required_paths: "{{ __swarm_data_plan.hosts[inventory_hostname].required_paths | list }}"
    network_paths: "{{ __swarm_data_plan.hosts[inventory_hostname].network_paths }}"
    existing: "{{ __swarm_data_existing | default(omit) }}"
    services: "{{ __swarm_data_users | default(omit) }}"
    keep_going: true
  check_mode: true
  changed_when: false
  register: __swarm_data_checked
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner names the obstacles of all hosts
  when: inventory_hostname in __swarm_data_plan.hosts
