---
# For a restore in place. No host overwrites anything before the repository has the current data of all.
- name: Store the current data in the repository
  quorate.swarm.swarm_data_restore:
    state: saved
    snapshots: "{{ __restore_data_plan.steps[inventory_hostname].snapshots }}"
    services: "{{ __restore_data_plan.services | map(attribute='id') | list }}"
    existing: set_aside
    resume: true
    in_place: "{{ __restore_data_plan.in_place }}"
    undo: "{{ __restore_data_plan.undo }}"
    node_id: "{{ __restore_data_plan.node_ids[inventory_hostname] | default(omit) }}"
    undo_id: "{{ __restore_data_plan.undo_id }}"
    cluster_id: "{{ __restore_data_begin.cluster_id }}"
    run: "{{ __restore_data_begin.run }}"
  register: __restore_data_saved
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next task names the failures of all hosts
  when: inventory_hostname in __restore_data_plan.steps

- name: Check that the restore can be undone
  quorate.swarm.swarm_plan:
    operation: restore_data
    phase: saved
  run_once: true
