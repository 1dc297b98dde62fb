---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: backup_table
  short_description: Deprecated. Use the role backup
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.backup#role) instead.
    - Formats a result of P(quorate.swarm.backup_result#filter) as a table, with failures last.
  positional: _input
  options:
    _input:
      description: The result.
      type: dict
      required: true

EXAMPLES: |
  - name: Show what was backed up
    ansible.builtin.debug:
      msg: "{{ backup_result | quorate.swarm.backup_table }}"

RETURN:
  _value:
    description: A header line, and one line per swarm.
    type: list
    elements: str
