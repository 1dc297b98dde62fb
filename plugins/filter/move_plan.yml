---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: move_plan
  short_description: Deprecated. Use the role move_manager
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.move_manager#role) instead.
    - Plans the change of a manager's raft address.
    - A manager keeps the raft address that it joined with. If its host no longer has that address, it must leave and
      rejoin through another manager.
    - For the only manager of a swarm, this filter plans a second manager and a temporary address.
      M(quorate.swarm.swarm_move) needs neither.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info) with C(nodes), C(identity) and C(addresses), for each current or
          intended manager.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    target:
      description: The inventory host of the manager.
      type: str
      required: true
    addresses:
      description: Advertise address or an empty string, by inventory host.
      type: dict
      required: true
    lost:
      description: Inventory hosts to exclude.
      type: list
      elements: str
      default: []
  notes:
    - When the plan is refused, only the reason is meaningful.

EXAMPLES: |
  - name: Show what has to be done
    ansible.builtin.debug:
      msg: "{{ infos | quorate.swarm.move_plan(target='m1', addresses={'m1': '10.0.0.21'}) }}"

RETURN:
  _value:
    description:
      - C(reasons) for a refusal (empty if there are none), C(needed), C(old) and C(own) (the addresses), C(lent)
        (whether the host has the old one temporarily), C(lend) (hosts that first need their old addresses added),
        C(second) (the host that joins first), C(through) and C(through_address) (the manager by which the target
        leaves and joins), C(leave), C(cluster_id) and C(former) (the target's entries in the node list).
    type: dict
