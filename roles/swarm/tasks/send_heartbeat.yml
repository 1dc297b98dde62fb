---
# Included in the section "always" of a role. Hosts that ran all its steps have the state "finished".
- name: Record the hosts that did not finish
  ansible.builtin.set_fact:
    __swarm_heartbeat_state: "{{ __swarm_heartbeat_state | default('failed', true) }}"

- name: Send the heartbeat
  quorate.swarm.swarm_heartbeat:
    operation: "{{ role_path | basename }}"
  run_once: true

- name: Reset the state for the next role
  ansible.builtin.set_fact:
    __swarm_heartbeat_state: ""
  run_once: true
