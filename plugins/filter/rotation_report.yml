---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rotation_report
  short_description: Deprecated. Use the role rotate_unlock_key
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rotate_unlock_key#role) instead.
    - Formats the plan of P(quorate.swarm.rotation_plan#filter) and the hosts' outcomes as two lines per swarm.
  positional: _input, outcomes
  options:
    _input:
      description: The plan.
      type: dict
      required: true
    outcomes:
      description: The outcome that P(quorate.swarm.rotate_unlock_key#role) recorded for the acting host of each swarm.
      type: dict
      required: true

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ (plan | quorate.swarm.rotation_report(outcomes)).lines }}"

RETURN:
  _value:
    description: C(lines), the report, and C(failures), the lines that fail the run.
    type: dict
