---
# Part of bring_nodes_back.yml in a restore. __swarm_late_data has the calls of each host. A rerun may have none.
# Hosts go through a loop independently, so no service waits for a download on another host.
- name: Release the services whose data is there
  ansible.builtin.include_tasks: unpark.yml
  vars:
    __swarm_awaits_data: true

- name: Restore the large data, and start each service when it has its own
  quorate.swarm.swarm_data_arrival:
    state: "{{ __swarm_transfer.state }}"
    snapshots: "{{ __swarm_transfer.snapshots }}"
    images: "{{ __swarm_transfer.images }}"
    required_paths: "{{ __swarm_transfer.required_paths }}"
    mounted_paths: "{{ __swarm_parked.paths | default([]) }}"
    # Within a loop, the registered variable has the result of the previous item.
    host_storage: "{{ __swarm_hosts.storage | default([]) + __swarm_data_arrived.storage | default([]) }}"
  delegate_to: "{{ __swarm_transfer.host }}"
  loop: "{{ __swarm_late_data[inventory_hostname] | default([]) }}"
  loop_control:
    loop_var: __swarm_transfer
    label: "{{ __swarm_transfer.label }}"
  register: __swarm_data_arrived
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report fails

- name: Look at the services that have waited for their data
  quorate.swarm.swarm_info:
    gather: [nodes, identity, workloads, data]
  register: __swarm_late_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise

- name: Find the services that were deployed before their data had arrived
  quorate.swarm.swarm_plan:
    operation: restore
    phase: data_deployed
  register: __swarm_late_plan
  run_once: true

- name: Stop those services
  quorate.swarm.swarm_data_services:
    state: stopped
    services: "{{ __swarm_late_plan.services }}"
    recovery_point: "{{ __swarm_late_plan.point }}"
  delegate_to: "{{ __swarm_managers.through.host }}"
  register: __swarm_late_stopped
  run_once: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: __swarm_late_plan.services | length > 0

- name: Set aside what they have written, and put their data in place
  quorate.swarm.swarm_data_restore:
    state: moved
    snapshots: "{{ __swarm_late_plan.steps[inventory_hostname] }}"
    services: "{{ __swarm_late_plan.services | map(attribute='id') | list }}"
    existing: set_aside
  register: __swarm_late_moved
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when:
    - inventory_hostname in __swarm_late_plan.steps
    - __swarm_late_stopped is success and __swarm_late_stopped is reachable

- name: Start the stopped services on the nodes with their data
  quorate.swarm.swarm_data_services:
    state: started
    services: "{{ __swarm_late_plan.starts }}"
    recovery_point: "{{ __swarm_late_plan.point }}"
  delegate_to: "{{ __swarm_managers.through.host }}"
  register: __swarm_late_started
  run_once: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when:
    - __swarm_late_plan.starts | length > 0
    - __swarm_late_stopped is success and __swarm_late_stopped is reachable
    - >-
      __swarm_late_plan.steps | map('extract', hostvars, '__swarm_late_moved')
      | rejectattr('data', 'defined') | list == []

- name: Report the large data
  quorate.swarm.swarm_plan:
    operation: restore
    phase: data_arrived
  register: __swarm_late_outcome
  run_once: true
