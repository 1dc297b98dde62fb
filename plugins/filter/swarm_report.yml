---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: swarm_report
  short_description: Say how a swarm stands after it was restored or recovered
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Puts what was there before beside what is there now, as lines for people.
  positional: _input
  options:
    _input:
      description: What M(quorate.swarm.swarm_info) returned on the manager.
      type: dict
      required: true
    before:
      description: The inventory before, such as C(inventory) in the manifest of an
        archive. Empty where it is not known.
      type: dict
  notes:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.bring_nodes_back#role)
      instead.

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ swarm | quorate.swarm.swarm_report(before=backups.archives[0].manifest.inventory) }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
