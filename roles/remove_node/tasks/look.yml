---
- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, applications, overlay]
    archive_directory: "{{ lookup('quorate.swarm.setting', 'swarm_backup_directory') }}"
  register: __remove_node_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures
