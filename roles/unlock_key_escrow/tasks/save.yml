---
# For the other roles, after load.yml: one manager of each swarm writes the changes of the mirror to the store.
- name: Check for keys to save
  quorate.swarm.swarm_escrow_mirror:
    step: begin_save
    cluster_id: "{{ __unlock_key_escrow_swarm }}"
  register: __unlock_key_escrow_save

- name: Save the keys of the swarm
  ansible.builtin.include_tasks: save_swarm.yml
  vars:
    unlock_key_escrow_cluster_id: "{{ __unlock_key_escrow_swarm }}"
    unlock_key_escrow_fingerprint: ""
  when: __unlock_key_escrow_save.due

- name: Check that the keys were saved
  quorate.swarm.swarm_escrow:
    cluster_id: "{{ __unlock_key_escrow_swarm }}"
  register: __unlock_key_escrow_saved
  ignore_errors: "{{ __unlock_key_escrow_caller_reports | default(false) }}"
  when: __unlock_key_escrow_save.due
