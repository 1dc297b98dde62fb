---
# The starts and unlocks of wake.yml, for hosts outside the play (plugin_utils/framework/planning/delegation.py).
- name: Start the engines outside the play
  quorate.swarm.swarm_engine:
    state: "{{ __swarm_wake.start[__swarm_delegate] }}"
  loop: "{{ __swarm_delegates | select('in', __swarm_wake.start) | list }}"
  loop_control:
    loop_var: __swarm_delegate
  delegate_to: "{{ __swarm_delegate }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan sees the outcome

- name: Unlock the managers outside the play
  quorate.swarm.swarm_unlock:
    escrow_cluster_id: "{{ __swarm_wake.cluster_id }}"
    wait_timeout: 10
  loop: "{{ __swarm_delegates | select('in', __swarm_wake.unlock) | list }}"
  loop_control:
    loop_var: __swarm_delegate
  delegate_to: "{{ __swarm_delegate }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan sees the outcome
