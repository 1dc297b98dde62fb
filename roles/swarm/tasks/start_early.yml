---
# Part of bring_nodes_back.yml. Starts the parked services whose node is back. unpark.yml releases them later.
#   __swarm_early_start  the EarlyStart of a plan (plugins/plugin_utils/swarm/recovery/phases.py)
- name: Locate the data on the nodes that are back # swarm_unpark reads that of its own host
  ansible.builtin.include_tasks: storage.yml
  vars:
    __swarm_answer: >-
      {{ __swarm_info if inventory_hostname in __swarm_early_start.hosts
         and inventory_hostname != __swarm_managers.through.host else {} }}
    __swarm_look_for: "{{ __swarm_early_start }}"

- name: Start the parked tasks whose node and data are there
  quorate.swarm.swarm_unpark:
    host_storage: "{{ __swarm_hosts.storage }}"
    allow_empty_volumes: false
    release: false
  delegate_to: "{{ __swarm_managers.through.host }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- unpark.yml starts what is left, and reports it
