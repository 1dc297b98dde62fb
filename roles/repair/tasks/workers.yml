---
- name: Issue the certificates of the workers
  quorate.swarm.swarm_worker_identity:
    workers: "{{ __repair_plan.requests }}"
    escrow_cluster_id: "{{ __repair_plan.choice.cluster_id }}"
  register: __repair_issued
  delegate_to: "{{ __repair_plan.issuer or inventory_hostname }}"
  run_once: true
  when: __repair_plan.issuer | length > 0

- name: Repair the worker
  quorate.swarm.swarm_repair:
    task_database_limit: "{{ lookup('quorate.swarm.setting', 'repair_task_database_limit') }}"
    advertise_address: "{{ __repair_host.advertise_address }}"
    listen_address: "{{ __repair_host.listen_address }}"
    data_path_address: "{{ __repair_host.data_path_address }}"
    worker_identity: "{{ __repair_issued.identities[inventory_hostname] | default(omit) }}"
    unlock_keys: []
  vars:
    __repair_host: "{{ __repair_begin.hosts[inventory_hostname] }}"
  register: __repair_of_workers
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- it joins again, or is named in the report
  when: inventory_hostname in __repair_plan.choice.workers
