---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rebalance_report
  short_description: Deprecated. Use the role rebalance
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rebalance#role) instead.
    - Formats a plan and the managers' outcomes as one line per swarm.
  positional: _input, outcomes
  options:
    _input:
      description: The plan, made by P(quorate.swarm.backup_plan#filter).
      type: dict
      required: true
    outcomes:
      description: The result of M(quorate.swarm.swarm_rebalance), by host.
      type: dict
      required: true

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ (plan | quorate.swarm.rebalance_report(outcomes)).lines }}"

RETURN:
  _value:
    description: C(lines), the report, and C(failures), the lines about errors.
    type: dict
