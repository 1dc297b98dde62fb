---
- name: Wait for the leader election
  ansible.builtin.wait_for:
    timeout: "{{ __health_plan.pause }}"
  delegate_to: localhost
  vars:
    ansible_become: false
  check_mode: false # check mode would skip the wait
  run_once: true
  when: __health_plan.again | length > 0

# All hosts wait for the same nodes, so that an early answer does not differ from a late one.
- name: Gather facts again where the managers disagreed
  quorate.swarm.swarm_info:
    gather: >-
      {{ ['nodes', 'services', 'networks', 'disk', 'addresses', 'start', 'workloads', 'errors', 'ports', 'clock']
         + (['tasks'] if health_managers_drained | bool else []) }}
    await_nodes: "{{ __health_plan.awaited }}"
    settle_timeout: "{{ __health_plan.settle_timeout }}"
  vars:
    __swarm_answer_timeout: "{{ __health_plan.settle_timeout + health_ask_timeout | int }}"
  register: __health_again
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that cannot answer is reported with its swarm
  when: inventory_hostname in __health_plan.again

- name: Check whether the unlock key of each swarm is in the escrow
  quorate.swarm.swarm_unlock_key:
    escrow_cluster_id: "{{ __health_plan.escrow[inventory_hostname] }}"
  register: __health_key
  check_mode: true
  ignore_unreachable: true
  failed_when: false # a failure becomes a finding
  when: inventory_hostname in __health_plan.escrow

- name: Diagnose the swarm state of the hosts that have a problem
  quorate.swarm.swarm_repair:
    task_database_limit: 0 # a large one does not keep an engine from starting
    escrow_cluster_id: "{{ __health_plan.diagnose[inventory_hostname] }}"
    unlock_keys: "{{ omit if __health_plan.diagnose[inventory_hostname] else [] }}"
  check_mode: true
  changed_when: false
  register: __health_diagnosis
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the findings say that the diagnosis failed
  when: inventory_hostname in __health_plan.diagnose
  run_once: "{{ not __health_plan.diagnose }}" # skip once, not once per host of a large inventory
