---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: manager_layout
  short_description: Distribute managers over zones
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Distributes managers as evenly as the available hosts allow, to minimise the effect of losing a zone. With three
      zones, this gives the layouts in Docker's documentation, such as 2-2-1 for five managers.
    - Each manager goes to the zone with the fewest managers that still has a free host. Ties go to the zone listed
      first.
  options:
    _input:
      description: Number of managers.
      type: int
      required: true
    zones:
      description: A list of zone names, or a dictionary with each zone's hosts in order of preference.
      type: raw
      required: true
  seealso:
    - module: quorate.swarm.swarm_quorum

EXAMPLES: |
  - name: Show how five managers are spread over three data centres
    ansible.builtin.debug:
      msg: "{{ 5 | quorate.swarm.manager_layout(zones=['north', 'south', 'west']) }}"

  - name: Choose three managers from the hosts of each zone
    ansible.builtin.set_fact:
      managers: "{{ (3 | quorate.swarm.manager_layout(zones=hosts_of_zone)).hosts }}"
    vars:
      hosts_of_zone:
        north: [host1, host2, host3]
        south: [host4]
        west: [host5, host6]

RETURN:
  _value:
    description: The layout. The filter fails if there are too few hosts, or if a host is in two zones.
    type: dict
    contains:
      managers:
        description: Number of managers by zone.
        type: dict
      hosts:
        description:
          - The chosen hosts, in a join order that keeps the zones balanced at every step. Empty if only zone names
            were given.
        type: list
        elements: str
      spread:
        description: Managers per zone, largest first.
        type: list
        elements: int
      fault_tolerance:
        description: How many managers may fail at the same time.
        type: int
      survives_zone:
        description: Whether the swarm keeps its quorum when any one zone is lost.
        type: bool
