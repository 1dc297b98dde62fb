---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: address_traces
  short_description: Deprecated. Use the role move_manager
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.move_manager#role) instead.
    - Finds where a swarm still uses an address.
    - Searches the hosts' interfaces, their own and their managers' recorded addresses, and the node list.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info) with C(nodes), C(identity) and C(addresses), by inventory host.
          Unreachable hosts are skipped.
      type: dict
      required: true
    address:
      description: The address.
      type: str
      required: true

EXAMPLES: |
  - name: Fail when the old address is in use
    ansible.builtin.assert:
      that: infos | quorate.swarm.address_traces(address='10.0.0.11') | length == 0

RETURN:
  _value:
    description: A description of each use. Empty if the address is unused.
    type: list
    elements: str
