---
# Runs join.yml for __swarm_joiner and keeps its results, for hosts outside the play (planning/delegation.py).
- name: Join the host
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/join.yml"

- name: Record the results of the join
  ansible.builtin.set_fact:
    __swarm_joined_delegated:
      results: >-
        {{ __swarm_joined_delegated.results | default([])
           + [__swarm_joined | combine({'__swarm_delegate': __swarm_joiner})] }}
    __swarm_replaced_delegated:
      results: >-
        {{ __swarm_replaced_delegated.results | default([])
           + [__swarm_replaced | combine({'__swarm_delegate': __swarm_joiner})] }}
    __swarm_released_delegated:
      results: >-
        {{ __swarm_released_delegated.results | default([])
           + [__swarm_released | combine({'__swarm_delegate': __swarm_joiner})] }}
