---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: verify_report
  short_description: Deprecated. Use the role verify_backup
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.verify_backup#role) instead.
    - Formats the archives from M(quorate.swarm.swarm_backup_info) as a summary and one line per archive.
  positional: _input
  options:
    _input:
      description: The archives, as RV(quorate.swarm.swarm_backup_info#module:archives).
      type: list
      elements: dict
      required: true
    level:
      description: The level at which they were verified.
      type: str
      required: true

EXAMPLES: |
  - name: Report
    ansible.builtin.debug:
      msg: "{{ backups.archives | quorate.swarm.verify_report(level='files') }}"

RETURN:
  _value:
    description: The lines, the summary first.
    type: list
    elements: str
