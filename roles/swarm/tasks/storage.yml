---
# Collects in __swarm_hosts.storage which volumes and task containers each host has.
#   __swarm_answer    what swarm_info has returned on this host; a host that did not answer is skipped
#   __swarm_look_for  optional: paths and wanted_tasks, as in a result of swarm_unpark
- name: List the volumes and task containers of each host
  quorate.swarm.swarm_storage_info:
    paths: "{{ __swarm_look_for.paths | default([]) }}"
    wanted_tasks: "{{ __swarm_look_for.wanted_tasks | default({}) }}"
  register: __swarm_storage
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- tasks wait for data that was not seen
  when: __swarm_answer.state is defined

- name: List the storage of the hosts outside the play
  ansible.builtin.include_tasks: delegated/storage.yml
  when: __swarm_delegates | default([]) | length > 0
  run_once: "{{ not __swarm_delegates | default([]) }}"

- name: Collect the lists
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: storage
  register: __swarm_hosts
  run_once: true
