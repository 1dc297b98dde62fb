---
- name: Wait for the end of an election
  ansible.builtin.wait_for:
    timeout: "{{ __health_plan.pause }}"
  delegate_to: localhost
  vars:
    ansible_become: false
  check_mode: false # it is skipped otherwise, and nobody waits
  run_once: true
  when: __health_plan.again | length > 0

# All wait for the same nodes. One that had answered earlier would see another swarm than the last one.
- name: Ask the hosts again whose managers did not agree
  quorate.swarm.swarm_info:
    gather: >-
      {{ ['nodes', 'services', 'networks', 'disk', 'addresses', 'start', 'workloads']
         + (['tasks'] if health_managers_drained | bool else []) }}
    await_nodes: "{{ __health_plan.awaited }}"
    settle_timeout: "{{ __health_plan.settle_timeout }}"
  vars:
    __swarm_answer_timeout: "{{ __health_plan.settle_timeout + health_ask_timeout | int }}"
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
