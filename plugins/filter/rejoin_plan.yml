---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rejoin_plan
  short_description: Deprecated. Use the role rejoin_manager
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rejoin_manager#role) instead.
    - Plans the rejoin of a manager with fresh state.
    - Finds the manager that makes the changes, the host's previous nodes, and any reasons to refuse.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info) for each current or former manager.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    target:
      description: The inventory host to rejoin.
      type: str
      required: true
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict
      required: true
    even_if_healthy:
      description: Whether to rejoin a manager that is reachable.
      type: bool
      default: false
  notes:
    - When the plan is refused, only the reason is meaningful.

EXAMPLES: |
  - name: Fail unless the host may be rejoined
    ansible.builtin.assert:
      that: (infos | quorate.swarm.rejoin_plan(target='m3', addresses=addresses)).problem is none

RETURN:
  _value:
    description:
      - C(problem), the reason for a refusal, or null; C(needed); C(actor) (the acting host), with its address
        C(remote); C(cluster_id); C(why) (the host's current state); C(node_id); C(leave) and C(join) (whether it has
        to); the nodes to C(demote) and to C(remove) before it joins; C(former) (the node that is removed when the new
        one has its labels and its availability); and C(address), the one that the host had.
    type: dict
