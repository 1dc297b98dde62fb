---
- name: Wait for the end of an election # a leader that was cut off notices it after 14 seconds
  ansible.builtin.wait_for:
    timeout: 15
  delegate_to: localhost
  vars:
    ansible_become: false
  check_mode: false # it is skipped otherwise, and nobody waits
  run_once: true
  when: __health_plan.again | length > 0

# All wait up to 30 seconds for the same nodes. One that had answered earlier would see another swarm than the last one.
- name: Ask the hosts again whose managers did not agree
  quorate.swarm.swarm_info:
    gather: [nodes, services, networks, disk, addresses, start, workloads]
    await_nodes: "{{ __health_plan.awaited }}"
  register: __health_again
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __health_plan.again

- name: Check whether the unlock key of each swarm is in the escrow
  quorate.swarm.swarm_unlock_key:
    escrow_cluster_id: "{{ __health_plan.escrow[inventory_hostname] }}"
  register: __health_key
  check_mode: true
  ignore_unreachable: true
  failed_when: false # that it could not be seen is a finding
  when: inventory_hostname in __health_plan.escrow
