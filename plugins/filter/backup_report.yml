---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: backup_report
  short_description: Deprecated. Use the role backup
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.backup#role) instead.
    - Formats the plan of P(quorate.swarm.backup_plan#filter) and the hosts' outcomes as one line per swarm.
  positional: _input, outcomes
  options:
    _input:
      description: The plan.
      type: dict
      required: true
    outcomes:
      description:
        - For each chosen host, the C(result) of M(quorate.swarm.swarm_backup) or a C(problem), and C(copies), the
          C(copy_archive_result) of P(quorate.swarm.copy_archive#role).
      type: dict
      required: true

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ (plan | quorate.swarm.backup_report(outcomes)).lines }}"

RETURN:
  _value:
    description: C(lines), the report, and C(failures), the lines about failed backups.
    type: dict
