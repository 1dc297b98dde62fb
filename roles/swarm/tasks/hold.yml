---
# Keeps the tasks with local data on nodes that are about to leave and join again. join.yml releases them.
#   __swarm_holding  the result of a plan, with holds (id and shared_volumes of each node) and through (the manager)
- name: Keep tasks with local data on their host
  quorate.swarm.swarm_hold:
    node: "{{ __swarm_node.id }}"
    shared_volumes: "{{ __swarm_node.shared_volumes }}"
  loop: "{{ __swarm_holding.holds }}"
  loop_control:
    loop_var: __swarm_node
    label: "{{ __swarm_node.id }}"
  delegate_to: "{{ __swarm_holding.through.host }}"
  run_once: true
