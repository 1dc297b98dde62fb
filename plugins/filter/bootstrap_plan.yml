---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: bootstrap_plan
  short_description: Deprecated. Use the role bootstrap
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.bootstrap#role) instead.
    - Decides which host creates the swarm, which hosts join in which role, and which workers are promoted to spread
      the managers over zones.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info), by inventory host.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    managers:
      description: The intended managers. The first one creates the swarm.
      type: list
      elements: str
      required: true
    workers:
      description: The intended workers. Some become managers if O(count) requires it.
      type: list
      elements: str
      required: true
    count:
      description: Number of managers, or 0 for the length of O(managers).
      type: int
      required: true
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict
      required: true
    advertise:
      description: Advertise address or an empty string, by inventory host.
      type: dict
      required: true
    zones:
      description: For each inventory host, its zone, or an empty string.
      type: dict
      required: true
    allow_leased:
      description: Whether a manager may have a DHCP address.
      type: bool
      required: true
  notes:
    - When the plan is refused, only the reason is meaningful.

EXAMPLES: |
  - name: Show what would be done
    ansible.builtin.debug:
      var: (infos | quorate.swarm.bootstrap_plan(managers=['m1'], workers=['w1'], count=0, **facts)).steps

RETURN:
  _value:
    description:
      - C(problem), the reason for a refusal, or null; C(init) (the host that creates the swarm, or null); C(actor)
        (the manager that does the rest); C(join) (C(host), C(role) and C(address) of each host that joins);
        C(promote) (C(host) and C(node_id) of each worker that becomes a manager); C(managers) and their C(addresses);
        and C(steps), a readable plan.
    type: dict
