---
# Keeps the tasks with local data on nodes that are about to leave and join again. join.yml releases them.
#   swarm_holding  the result of a plan, with holds (id and shared_volumes of each node) and through (the manager)
- name: Keep tasks with local data on their host
  quorate.swarm.swarm_hold:
    node: "{{ item.id }}"
    shared_volumes: "{{ item.shared_volumes }}"
  loop: "{{ swarm_holding.holds }}"
  loop_control:
    label: "{{ item.id }}"
  delegate_to: "{{ swarm_holding.through.host }}"
  run_once: true
