---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Part of bring_nodes_back.yml. Restarts workers one at a time, while their tasks with local data wait for them.
#   __swarm_restarts       a plan with through, reconnect, managers and holds
#   __swarm_rejoin_gossip  optional: whether a worker that knows a manager, but is no gossip peer of one, restarts too

- name: Hold the tasks of the workers that will restart
  ansible.builtin.include_tasks: hold.yml
  vars:
    __swarm_holding: "{{ __swarm_restarts }}"
  when: __swarm_restarts.holds | length > 0

- name: Restart the worker with the managers' addresses
  quorate.swarm.swarm_reconnect:
    cluster_id: "{{ __swarm_restarts.through.cluster_id }}"
    managers: "{{ __swarm_restarts.managers }}"
    rejoin_gossip: "{{ __swarm_rejoin_gossip | default(false) }}"
  loop: "{{ __swarm_restarts.reconnect }}"
  loop_control:
    loop_var: __swarm_restarted_host
  register: __swarm_reconnected
  delegate_to: "{{ __swarm_restarted_host }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- one that does not reconnect joins again, or is named in the report

- name: Wait for the held tasks of the workers, and release them
  quorate.swarm.swarm_hold:
    node: "{{ __swarm_node.id }}"
    state: absent
  loop: "{{ __swarm_restarts.holds }}"
  loop_control:
    loop_var: __swarm_node
    label: "{{ __swarm_node.id }}"
  delegate_to: "{{ __swarm_restarts.through.host }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- unpark.yml tries again, and warns about what stays held
