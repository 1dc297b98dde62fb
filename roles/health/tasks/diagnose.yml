---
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
