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

- name: Decide whether the engine needs another restart
  quorate.swarm.swarm_plan:
    operation: maintain
    phase: host_start
  register: __maintain_start

- name: Complete the start, with another restart if the swarm still lists the node as down
  quorate.swarm.swarm_engine:
    state: "{{ __maintain_start.engine_state }}"
    drained: true
  register: __maintain_woken
