---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Part of bring_nodes_back.yml. Restarts the workers that know no current manager's address, one at a time.

- name: Hold the tasks of the workers that will restart
  ansible.builtin.include_tasks: hold.yml
  vars:
    swarm_holding: "{{ __swarm_wait }}"
  when: __swarm_wait.holds | length > 0

- name: Restart the worker with the managers' addresses
  quorate.swarm.swarm_reconnect:
    cluster_id: "{{ __swarm_wait.through.cluster_id }}"
    managers: "{{ __swarm_wait.managers }}"
  loop: "{{ __swarm_wait.reconnect }}"
  register: __swarm_reconnected
  delegate_to: "{{ item }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- one that does not reconnect joins again, or is named in the report

- name: Wait for the held tasks of the workers, and release them
  quorate.swarm.swarm_hold:
    node: "{{ item.id }}"
    state: absent
  loop: "{{ __swarm_wait.holds }}"
  loop_control:
    label: "{{ item.id }}"
  delegate_to: "{{ __swarm_wait.through.host }}"
  run_once: true
  ignore_errors: true # noqa ignore-errors -- unpark.yml tries again, and warns about what stays held
