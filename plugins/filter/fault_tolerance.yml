---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: fault_tolerance
  short_description: Calculate how many managers may fail
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Returns how many managers may fail at the same time without a loss of quorum.
  options:
    _input:
      description: Number of managers.
      type: int
      required: true
  seealso:
    - plugin: quorate.swarm.majority
      plugin_type: filter

EXAMPLES: |
  - name: Require a fault tolerance of one
    ansible.builtin.assert:
      that: groups['swarm_managers'] | length | quorate.swarm.fault_tolerance >= 1

RETURN:
  _value:
    description: The number, 1 for 3 managers and 1 for 4.
    type: int
