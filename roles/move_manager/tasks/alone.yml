---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Moves __move_manager_host, the only manager of its swarm, and points its workers at the new address.

- name: Rewrite the manager's address in a copy of its state, and start Docker on it
  quorate.swarm.swarm_move:
    escrow_cluster_id: "{{ __move_manager_step.cluster_id }}"
    host_storage: "{{ __swarm_hosts.storage }}"
    advertise_address: "{{ __move_manager_step.network.advertise_address }}"
    listen_address: "{{ __move_manager_step.network.listen_address }}"
    data_path_address: "{{ __move_manager_step.network.data_path_address }}"
    keep_parked: true # until the workers are back
  vars:
    __move_manager_step: "{{ __move_manager_plan.alone[__move_manager_host] }}"
  register: __move_manager_moved
  delegate_to: "{{ __move_manager_host }}"
  run_once: true # so that a failure ends the run for all hosts

- name: Bring the workers back
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: bring_nodes_back
  vars: # noqa var-naming[no-role-prefix] -- options of the plan
    __bring_nodes_back_host_fixed: "{{ __move_manager_host }}"
    __bring_nodes_back_join_fixed: false
    bring_nodes_back_worker_timeout: "{{ lookup('quorate.swarm.setting', 'move_manager_worker_timeout') }}"

- name: Verify the move
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: verify_alone
  run_once: true
