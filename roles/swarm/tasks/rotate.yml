---
# For a play with all managers of one or many swarms. The options are those of the role rotate_unlock_key.
- name: Gather the state of every manager
  quorate.swarm.swarm_info:
    gather: "{{ ['nodes', 'identity'] + __swarm_also_gathered | default([]) }}"
  register: __rotate_unlock_key_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that cannot answer is reported at the end, with its swarm

- name: Select the managers of each swarm
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
  register: __rotate_unlock_key_plan
  run_once: true

- name: Put the current key into the escrow
  quorate.swarm.swarm_unlock_key:
    escrow_cluster_id: "{{ __rotate_unlock_key_plan.steps[inventory_hostname] }}"
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
  register: __rotate_unlock_key_before
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- judged by the next task
  when: inventory_hostname in __rotate_unlock_key_plan.steps

- name: Decide whether to change each key
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: change
  register: __rotate_unlock_key_change
  run_once: true

- name: Check and copy the key file of the other managers
  quorate.swarm.swarm_unlock_key:
    keep_key_file: true
    escrow_cluster_id: ""
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
  register: __rotate_unlock_key_copied
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- judged by the next task
  when: inventory_hostname in __rotate_unlock_key_change.copies

- name: Check that every manager is ready for the change
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: ready
  register: __rotate_unlock_key_ready
  run_once: true

- name: Change the unlock key, and store it in the escrow
  quorate.swarm.swarm_unlock_key:
    keep_key_file: true
    escrow_cluster_id: "{{ __rotate_unlock_key_step.cluster_id }}"
    autolock: "{{ __rotate_unlock_key_step.autolock }}"
    rotate: "{{ __rotate_unlock_key_step.rotate }}"
    current_fingerprint: "{{ __rotate_unlock_key_step.current_fingerprint }}"
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
  register: __rotate_unlock_key_made
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end, with the other swarms
  when: inventory_hostname in __rotate_unlock_key_change.steps and inventory_hostname in __rotate_unlock_key_ready.ready
  vars:
    __rotate_unlock_key_step: "{{ __rotate_unlock_key_change.steps[inventory_hostname] }}"

- name: Verify the new key on every manager
  quorate.swarm.swarm_unlock_key:
    keep_key_file: false
    escrow_cluster_id: "{{ __rotate_unlock_key_change.proofs[inventory_hostname] }}"
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts[inventory_hostname] }}"
  register: __rotate_unlock_key_proof
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- an unverified manager is reported, and needs its old key
  when: inventory_hostname in __rotate_unlock_key_change.proofs

- name: Find the keys that are no longer needed
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: retire
  register: __rotate_unlock_key_older
  run_once: true

- name: Mark the old keys as retired
  quorate.swarm.swarm_escrow:
    cluster_id: "{{ __rotate_unlock_key_older.steps[inventory_hostname].cluster_id }}"
    retire: "{{ __rotate_unlock_key_older.steps[inventory_hostname].fingerprints }}"
  register: __rotate_unlock_key_retired
  ignore_errors: true # noqa ignore-errors -- reported at the end
  when: inventory_hostname in __rotate_unlock_key_older.steps

- name: Report the result of the rotation
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: report
  register: __rotate_unlock_key_report
  run_once: true

- name: Fail when the key of a swarm was not rotated
  ansible.builtin.fail:
    msg: "{{ __rotate_unlock_key_report.failures | join('\n') }}"
  when: __rotate_unlock_key_report.failures | length > 0
  run_once: true
