---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: swarm_report
  short_description: Deprecated. Use the role bring_nodes_back
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.bring_nodes_back#role) instead.
    - Compares the previous objects with the current ones, as readable lines.
  positional: _input
  options:
    _input:
      description: The result of M(quorate.swarm.swarm_info) on the manager.
      type: dict
      required: true
    before:
      description: The previous inventory, such as C(inventory) from an archive's manifest. Empty if unknown.
      type: dict

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ swarm | quorate.swarm.swarm_report(before=backups.archives[0].manifest.inventory) }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
