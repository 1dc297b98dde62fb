---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: remove_plan
  short_description: Deprecated. Use the role remove_node
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.remove_node#role) instead.
    - Plans the removal of a node.
    - Finds the node by inventory host, ID or host name, and chooses another manager to remove it.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info), by inventory host.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    node:
      description: An inventory host, a node ID or a host name.
      type: str
      required: true
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict
      required: true
  notes:
    - When the plan is refused, only the reason is meaningful.

EXAMPLES: |
  - name: Fail unless the node may be removed
    ansible.builtin.assert:
      that: (infos | quorate.swarm.remove_plan(node='m3', addresses=addresses)).problem is none

RETURN:
  _value:
    description:
      - C(problem), the reason for a refusal, or null; C(needed); C(actor) (the acting host); C(cluster_id); C(node)
        (its entry in the node list, or null) and C(name); C(host) (the inventory host that has to leave, or empty)
        and C(why) (that host's current state).
    type: dict
