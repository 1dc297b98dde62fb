---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Part of bring_nodes_back.yml. Restarts workers one at a time, while their tasks with local data wait for them.
#   swarm_restarts       a plan with through, reconnect, managers and holds
#   swarm_rejoin_gossip  optional: whether a worker that knows a manager, but is no gossip peer of one, restarts too

- name: Hold the tasks of the workers that will restart
  ansible.builtin.include_tasks: hold.yml
  vars:
    swarm_holding: "{{ swarm_restarts }}"
  when: swarm_restarts.holds | length > 0

- name: Restart the worker with the managers' addresses
  quorate.swarm.swarm_reconnect:
    cluster_id: "{{ swarm_restarts.through.cluster_id }}"
    managers: "{{ swarm_restarts.managers }}"
    rejoin_gossip: "{{ swarm_rejoin_gossip | default(false) }}"
  loop: "{{ swarm_restarts.reconnect }}"
  register: __swarm_reconnected
  delegate_to: "{{ item }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- one that does not reconnect joins again, or is named in the report

- name: Wait for the held tasks of the workers, and release them
  quorate.swarm.swarm_hold:
    node: "{{ item.id }}"
    state: absent
  loop: "{{ swarm_restarts.holds }}"
  loop_control:
    label: "{{ item.id }}"
  delegate_to: "{{ swarm_restarts.through.host }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- unpark.yml tries again, and warns about what stays held
