---
- name: Read the state of every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, applications, overlay]
  register: __rebalance_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that cannot answer is reported at the end, with its swarm
