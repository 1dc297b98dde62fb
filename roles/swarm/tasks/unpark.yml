---
# Part of bring_nodes_back.yml. Releases the services that a forced new cluster has parked
# (docs/development/mechanisms.md).
#   __swarm_awaits_data  whether a restore has data left, without which no task may start
- name: Look for parked services
  quorate.swarm.swarm_unpark:
  check_mode: true
  changed_when: false
  register: __swarm_parked
  delegate_to: "{{ __swarm_managers.through.host }}"
  run_once: true
  when: __swarm_workers.may_need_release or __swarm_peers.absent | default([]) | length > 0

- name: Locate the data of parked services
  ansible.builtin.include_tasks: storage.yml
  vars:
    __swarm_answer: "{{ __swarm_info }}"
    __swarm_look_for: "{{ __swarm_parked }}"
  when: __swarm_parked.found | default(false)
  run_once: "{{ not __swarm_parked.found | default(false) }}"

- name: Stop waiting for the data of volumes that may be empty
  quorate.swarm.swarm_data_arrival:
    state: waived
  when:
    - __swarm_parked.found | default(false)
    - not __swarm_awaits_data | bool
    - __swarm_storage.storage.guarded | default([]) | length > 0
  run_once: "{{ not __swarm_parked.found | default(false) }}"

- name: Start parked tasks on the nodes with their data, and release the services
  quorate.swarm.swarm_unpark:
    host_storage: "{{ __swarm_hosts.storage }}"
    allow_empty_volumes: "{{ false if __swarm_awaits_data | bool else omit }}"
  register: __swarm_unparked
  delegate_to: "{{ __swarm_managers.through.host }}"
  run_once: true
  when: __swarm_parked.found | default(false)
