---
# Fails unless the swarm that runs on restore_host has the objects of restore_at.
- name: Compare the running swarm with restore_at
  quorate.swarm.swarm_history:
    compared_with: "{{ hostvars[__restore_begin.host].__swarm_archive_here.path }}"
    compared_at: "{{ lookup('quorate.swarm.setting', 'restore_at') }}"
    objects: [service, network, secret, config]
    escrow_cluster_id: "{{ __restore_compare.cluster_id }}"
  register: __restore_differences
  delegate_to: "{{ __restore_begin.host }}"
  run_once: true

- name: Check that an earlier run restored the same point in time
  quorate.swarm.swarm_plan:
    operation: restore
    phase: resume
  run_once: true
