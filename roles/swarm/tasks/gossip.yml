---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Part of bring_nodes_back.yml. Restarts the workers that are ready, but cut off the overlay networks.

- name: Read the tasks of the workers outside the gossip
  quorate.swarm.swarm_info:
    gather: [nodes, workloads]
  register: __swarm_gossip
  when: inventory_hostname == __swarm_managers.through.host

- name: Decide which workers restart to rejoin the gossip
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: gossip
  register: __swarm_outsiders
  run_once: true

- name: Restart the workers outside the gossip
  ansible.builtin.include_tasks: reconnect.yml
  vars:
    __swarm_restarts: "{{ __swarm_outsiders }}"
    __swarm_rejoin_gossip: true
  when: __swarm_outsiders.reconnect | length > 0
