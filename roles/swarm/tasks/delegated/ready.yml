---
# The last step of bring_nodes_back.yml, for hosts outside the play (plugin_utils/framework/planning/delegation.py).
- name: Start the standalone containers outside the play
  quorate.swarm.swarm_engine:
    state: ready
  loop: "{{ __swarm_delegates | select('in', __swarm_wake.start) | list }}"
  loop_control:
    loop_var: __swarm_delegate
  delegate_to: "{{ __swarm_delegate }}"
  run_once: true
  ignore_unreachable: true
  when: not ansible_check_mode
