---
- name: List the hosts outside the play that are reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: >- # noqa var-naming[no-role-prefix]
      {{ (groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), [])
          + groups.get(lookup('quorate.swarm.setting', 'swarm_workers_group'), []))
         | reject('in', ansible_play_batch) | unique | list
         if ansible_limit is not defined and ansible_play_hosts_all | length == 1 else [] }}
  run_once: true

- name: Bring the nodes back
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: bring_nodes_back

- name: Report the swarm's status
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: report
    seen: [__swarm_info, __swarm_later, __swarm_managers, __swarm_workers, __swarm_joined, __swarm_replaced,
           __swarm_released, __swarm_after, __swarm_unparked, __swarm_outage_released]
  run_once: true
