---
# The results of swarm_info, for hosts outside the play (plugin_utils/framework/planning/delegation.py).
- name: Inspect every host outside the play
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, workloads, volumes, start, storage, engine_setup]
    settle_timeout: "{{ __swarm_look_seconds | default(30) }}"
  register: __swarm_info_delegated
  loop: "{{ __swarm_delegates }}"
  loop_control:
    loop_var: __swarm_delegate
  delegate_to: "{{ __swarm_delegate }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan sees the outcome
