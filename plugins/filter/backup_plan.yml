---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: backup_plan
  short_description: Deprecated. Use the role backup
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.backup#role) instead.
    - Groups hosts by cluster ID and chooses one manager per swarm. Prefers followers to the leader, and drained
      managers to those with tasks.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info), by inventory host.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    named:
      description: Inventory hosts to choose in their swarms.
      type: list
      elements: str
      default: []
    leader:
      description: How to handle the leader if no follower is available.
      type: str
      choices:
        - refuse
        - step_down
        - stop
      default: refuse
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict

EXAMPLES: |
  - name: Compute the plan
    ansible.builtin.debug:
      msg: "{{ infos | quorate.swarm.backup_plan(leader='step_down') }}"

RETURN:
  _value:
    description:
      - C(swarms), each with C(cluster_id), C(host), C(node_id), C(is_leader), C(peer),
        C(hosts) and C(problem), and C(others), the hosts that are in no swarm that
        was found, each with C(host), C(state) and C(problem).
    type: dict
