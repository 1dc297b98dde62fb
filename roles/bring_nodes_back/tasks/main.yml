---
- name: Bring them back
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: bring_nodes_back

- name: Report how the swarm stands
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: report
    seen: [__swarm_info, __swarm_later, __swarm_managers, __swarm_workers, __swarm_joined, __swarm_replaced,
           __swarm_released, __swarm_after, __swarm_unparked]
  run_once: true
