---
#   __swarm_overlay_seconds  optional: how long each host waits for its overlay networks
- name: Inspect the applications on every host
  quorate.swarm.swarm_info: &look
    gather: [nodes, identity, applications, overlay]
    await_overlay: "{{ __swarm_overlay_seconds | default(0) | int > 0 }}"
    await_probation: "{{ __swarm_started_services | default([]) if __swarm_overlay_seconds is not defined else [] }}"
    settle_timeout: "{{ __swarm_overlay_seconds | default(0) | int or omit }}"
  register: __swarm_now_running
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the verdict names the hosts that were not checked
  when: not (hostvars[inventory_hostname][__swarm_first_info | default('')] | default({})).unreachable | default(false)

- name: Inspect the applications on the hosts outside the play
  quorate.swarm.swarm_info: *look
  register: __swarm_now_running_delegated
  loop: "{{ __swarm_delegates | default([]) }}"
  loop_control:
    loop_var: __swarm_delegate
  delegate_to: "{{ __swarm_delegate }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
