---
# Runs join.yml for swarm_joiner and keeps its results, for hosts outside the play (plugin_utils/compat/delegation.py).
- name: Join the host
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/join.yml"

- name: Record the results of the join
  ansible.builtin.set_fact:
    __swarm_joined_delegated:
      results: >-
        {{ __swarm_joined_delegated.results | default([])
           + [__swarm_joined | combine({'swarm_delegate': swarm_joiner})] }}
    __swarm_replaced_delegated:
      results: >-
        {{ __swarm_replaced_delegated.results | default([])
           + [__swarm_replaced | combine({'swarm_delegate': swarm_joiner})] }}
    __swarm_released_delegated:
      results: >-
        {{ __swarm_released_delegated.results | default([])
           + [__swarm_released | combine({'swarm_delegate': swarm_joiner})] }}
