---
# For the other roles: loads the keys of each manager's swarm into the mirror (plugin_utils/compat/escrow_mirror.py).
- name: Read the cluster ID of this host
  quorate.swarm.swarm_info:
    gather: [identity]
    settle_timeout: 0
  register: __unlock_key_escrow_info
  ignore_unreachable: true
  failed_when: false # the operation reports such a host

- name: Remember the ID of the swarm
  ansible.builtin.set_fact:
    __unlock_key_escrow_swarm: >-
      {{ '' if __unlock_key_escrow_info.state | default('') == 'worker'
         else __unlock_key_escrow_info.cluster.id | default('', true)
         or __unlock_key_escrow_info.state_directory.cluster_id | default('', true) }}

- name: Load the keys of the swarm
  ansible.builtin.include_tasks: load_swarm.yml
  vars:
    unlock_key_escrow_cluster_id: "{{ __unlock_key_escrow_swarm }}"
    unlock_key_escrow_fingerprint: ""
  when: __unlock_key_escrow_swarm is match('[a-z0-9]{25}$')
