---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rotation_plan
  short_description: Deprecated. Use the role rotate_unlock_key
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rotate_unlock_key#role) instead.
    - Groups hosts by cluster ID, and lists the available and missing managers of each swarm.
  positional: _input
  options:
    _input:
      description: For each inventory host the result of M(quorate.swarm.swarm_info).
      type: dict
      required: true
    missing:
      description: Managers known to be unavailable, as inventory hosts, host names, addresses or node IDs.
      type: list
      elements: str
      default: []
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict

EXAMPLES: |
  - name: List the available managers
    ansible.builtin.debug:
      msg: "{{ infos | quorate.swarm.rotation_plan(missing=['manager3']) }}"

RETURN:
  _value:
    description:
      - C(swarms), each with C(cluster_id), C(host), C(hosts), C(missing) and C(problem),
        and C(others), the hosts that are in none of them, each with C(host), C(state)
        and C(problem).
    type: dict
