---
- name: Read the raft key of every manager, and copy its key file
  quorate.swarm.swarm_unlock_key:
    raft_key: prepare
    escrow_cluster_id: "{{ __renew_trust_plan.managers[inventory_hostname].escrow_cluster_id }}"
  register: __renew_trust_prepared
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- judged by the next task
  when: inventory_hostname in __renew_trust_plan.managers

- name: Check that every manager is ready for a new raft key
  quorate.swarm.swarm_plan:
    operation: renew_trust
    phase: ready
  register: __renew_trust_ready
  run_once: true

- name: Make the managers replace their raft keys
  quorate.swarm.swarm_unlock_key:
    raft_key: replace
    escrow_cluster_id: "{{ __renew_trust_plan.managers[inventory_hostname].escrow_cluster_id }}"
  register: __renew_trust_replaced
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next task stores the unlock key in any case
  when: inventory_hostname in __renew_trust_plan.steps

- name: Wait for the new raft key of every manager
  quorate.swarm.swarm_unlock_key:
    former_raft_key: "{{ __renew_trust_ready.former[inventory_hostname] }}"
    keep_key_file: false
    escrow_cluster_id: "{{ __renew_trust_plan.managers[inventory_hostname].escrow_cluster_id }}"
  register: __renew_trust_proofs
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- judged by the next task
  when: inventory_hostname in __renew_trust_plan.managers

- name: Verify that every manager has a new raft key
  quorate.swarm.swarm_plan:
    operation: renew_trust
    phase: prove_raft_keys
  run_once: true
