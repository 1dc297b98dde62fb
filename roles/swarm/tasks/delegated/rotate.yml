---
# The steps of rotate.yml for a play with one manager, which reaches the others by delegation.
- name: Gather the state of every manager
  quorate.swarm.swarm_info:
    gather: [nodes, identity]
  register: __rotate_unlock_key_info
  loop: >-
    {{ ([inventory_hostname] + groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), [])) | unique }}
  loop_control: &each_host
    loop_var: __rotate_unlock_key_host
  delegate_to: "{{ __rotate_unlock_key_host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end

- name: Find the managers of this host's swarm
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: delegated_plan
  register: __rotate_unlock_key_plan

- name: Put the current key into the escrow
  quorate.swarm.swarm_unlock_key:
    escrow_cluster_id: "{{ __rotate_unlock_key_plan.steps[__rotate_unlock_key_host] }}"
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
  register: __rotate_unlock_key_before
  loop: "{{ __rotate_unlock_key_plan.steps | list }}"
  loop_control: *each_host
  delegate_to: "{{ __rotate_unlock_key_host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end

- name: Decide whether to change the key
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: delegated_change
  register: __rotate_unlock_key_change

- name: Check and copy the key file of the other managers
  quorate.swarm.swarm_unlock_key:
    keep_key_file: true
    escrow_cluster_id: ""
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
  register: __rotate_unlock_key_copied
  loop: "{{ __rotate_unlock_key_change.copies }}"
  loop_control: *each_host
  delegate_to: "{{ __rotate_unlock_key_host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- judged by the next task

- name: Check that every manager is ready for the change
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: delegated_ready
  register: __rotate_unlock_key_ready

- name: Change the unlock key, and store it in the escrow
  quorate.swarm.swarm_unlock_key:
    keep_key_file: true
    escrow_cluster_id: "{{ __rotate_unlock_key_change.steps[__rotate_unlock_key_host].cluster_id }}"
    autolock: "{{ __rotate_unlock_key_change.steps[__rotate_unlock_key_host].autolock }}"
    rotate: "{{ __rotate_unlock_key_change.steps[__rotate_unlock_key_host].rotate }}"
    current_fingerprint: "{{ __rotate_unlock_key_change.steps[__rotate_unlock_key_host].current_fingerprint }}"
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
  register: __rotate_unlock_key_made
  loop: "{{ __rotate_unlock_key_change.steps | select('in', __rotate_unlock_key_ready.ready) | list }}"
  loop_control: *each_host
  delegate_to: "{{ __rotate_unlock_key_host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end

- name: Verify the new key on every manager
  quorate.swarm.swarm_unlock_key:
    keep_key_file: false
    escrow_cluster_id: "{{ __rotate_unlock_key_change.proofs[__rotate_unlock_key_host] }}"
    settle_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
    wait_timeout: "{{ __rotate_unlock_key_plan.timeouts.values() | first }}"
  register: __rotate_unlock_key_proof
  loop: "{{ __rotate_unlock_key_change.proofs | list }}"
  loop_control: *each_host
  delegate_to: "{{ __rotate_unlock_key_host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- reported at the end

- name: Find the keys that are no longer needed
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: delegated_retire
  register: __rotate_unlock_key_older

- name: Mark the old keys as retired
  quorate.swarm.swarm_escrow:
    cluster_id: "{{ __rotate_unlock_key_older.steps[__rotate_unlock_key_host].cluster_id }}"
    retire: "{{ __rotate_unlock_key_older.steps[__rotate_unlock_key_host].fingerprints }}"
  register: __rotate_unlock_key_retired
  loop: "{{ __rotate_unlock_key_older.steps | list }}"
  loop_control: *each_host
  ignore_errors: true # noqa ignore-errors -- reported at the end

- name: Report the result of the rotation
  quorate.swarm.swarm_plan:
    operation: rotate_unlock_key
    phase: delegated_report
