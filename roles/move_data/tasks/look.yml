---
- name: List the services, and the volumes of every node
  quorate.swarm.swarm_info:
    gather: [nodes, identity, workloads, data, applications, overlay]
  register: __move_data_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
