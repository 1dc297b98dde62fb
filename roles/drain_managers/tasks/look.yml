---
- name: Inspect every manager
  quorate.swarm.swarm_info:
    gather: [nodes, identity, containers, applications, overlay]
  register: __drain_managers_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
