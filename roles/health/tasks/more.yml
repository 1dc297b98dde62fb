---
- name: Wait before the second query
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
      {{ ['nodes', 'disk', 'addresses', 'start', 'errors', 'ports', 'clock', 'applications', 'overlay']
         + (['tasks'] if lookup('quorate.swarm.setting', 'health_managers_drained') | bool else [])
         + __health_subsets.subsets | default([]) }}
    archive_directory: "{{ lookup('quorate.swarm.setting', 'swarm_backup_directory') }}"
    await_nodes: "{{ __health_plan.awaited }}"
    settle_timeout: "{{ __health_plan.settle_timeouts[inventory_hostname] }}"
  vars:
    __swarm_answer_timeout: >-
      {{ __health_plan.settle_timeouts[inventory_hostname] | default(0)
         + lookup('quorate.swarm.setting', 'health_ask_timeout') | int }}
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

- name: Run the diagnosis
  ansible.builtin.include_tasks: diagnose.yml
  when: __health_plan.diagnose | length > 0
  run_once: "{{ not __health_plan.diagnose }}" # skip once, not once per host of a large inventory
