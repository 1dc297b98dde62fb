---
- name: Start the installed version of the engine
  quorate.swarm.swarm_engine:
    state: current
    drained: true

- name: Unlock the manager
  quorate.swarm.swarm_unlock:
    escrow_cluster_id: "{{ __maintain_node.cluster_id }}"
  when: __maintain_node.locks

- name: Wait up to 45 s for the worker to reconnect
  quorate.swarm.swarm_info:
    gather: [nodes]
    await_nodes: ["{{ __maintain_node.id }}"]
    await_settled: false
    settle_timeout: 45
  register: __maintain_seen
  delegate_to: "{{ __maintain_node.through }}"
  when: not __maintain_node.is_manager

# A manager finds that out by itself.
- name: Complete the start, with another restart if the swarm still lists the node as down
  quorate.swarm.swarm_engine:
    state: "{{ 'restarted' if 'down' in __maintain_states else 'ready' }}"
    drained: true
  register: __maintain_woken
  vars:
    __maintain_states: >-
      {{ __maintain_seen.nodes | default([], true) | selectattr('id', 'eq', __maintain_node.id)
         | map(attribute='state') | list }}
