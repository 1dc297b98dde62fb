---
# The lists of storage.yml, for hosts outside the play (plugin_utils/framework/planning/delegation.py).
- name: List the volumes and task containers outside the play
  quorate.swarm.swarm_storage_info:
    paths: "{{ __swarm_look_for.paths | default([]) }}"
    wanted_tasks: "{{ __swarm_look_for.wanted_tasks | default({}) }}"
  register: __swarm_storage_delegated
  loop: >-
    {{ __swarm_info_delegated.results | selectattr('state', 'defined') | map(attribute='__swarm_delegate') | list }}
  loop_control:
    loop_var: __swarm_delegate
  delegate_to: "{{ __swarm_delegate }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan sees the outcome
