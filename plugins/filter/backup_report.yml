---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: backup_report
  short_description: Say what became of the backup of each swarm
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Turns the plan of P(quorate.swarm.backup_plan#filter) and the outcomes on the
      hosts into a line a swarm.
  positional: _input, outcomes
  options:
    _input:
      description: The plan.
      type: dict
      required: true
    outcomes:
      description: For each host that was taken, C(result) of M(quorate.swarm.swarm_backup)
        or C(problem), and C(copies), what the role P(quorate.swarm.copy_archive#role)
        set as C(copy_archive_result).
      type: dict
      required: true
  notes:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.backup#role)
      instead.

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ (plan | quorate.swarm.backup_report(outcomes)).lines }}"

RETURN:
  _value:
    description: C(lines) for people, and C(failures), those of them that mean that
      something was not backed up.
    type: dict
