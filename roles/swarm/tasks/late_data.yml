---
# Part of bring_nodes_back.yml in a restore. __swarm_late_data has the calls of each host.
# Hosts go through a loop independently, so no service waits for a download on another host.
- name: Release the services whose data is there
  ansible.builtin.include_tasks: unpark.yml
  vars:
    swarm_awaits_data: true

- name: Restore the large data, and start each service when it has its own
  quorate.swarm.swarm_data_arrival:
    state: "{{ item.state }}"
    snapshots: "{{ item.snapshots }}"
    images: "{{ item.images }}"
    required_paths: "{{ item.required_paths }}"
    mounted_paths: "{{ __swarm_parked.paths | default([]) }}"
    # Within a loop, the registered variable has the result of the previous item.
    host_storage: "{{ __swarm_hosts.storage | default([]) + __swarm_data_arrived.storage | default([]) }}"
  delegate_to: "{{ item.host }}"
  loop: "{{ __swarm_late_data[inventory_hostname] | default([]) }}"
  loop_control:
    label: "{{ item.label }}"
  register: __swarm_data_arrived
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report fails

- name: Report the large data
  quorate.swarm.swarm_plan:
    operation: restore
    phase: data_arrived
  register: __swarm_late_outcome
  run_once: true
