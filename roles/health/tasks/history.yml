---
- name: Read from the raft log when the sick services last ran
  quorate.swarm.swarm_history:
    last_good: "{{ health_result.sick_services[inventory_hostname] }}"
    newest: 1
    escrow_cluster_id: >-
      {{ health_result.swarms | selectattr('host', 'eq', inventory_hostname) | map(attribute='cluster_id') | first }}
  register: __health_history
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the findings say that the log could not be read
  when: inventory_hostname in health_result.sick_services

- name: Add what has changed to the findings
  quorate.swarm.swarm_plan:
    operation: health
    phase: judge_history
  register: health_result
  run_once: true
