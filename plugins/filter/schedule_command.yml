---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: schedule_command
  short_description: Deprecated. Use the role schedule
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.schedule#role) instead.
    - Quotes arguments so that the program receives them unchanged. Refuses arguments with line breaks.
  positional: _input, style
  options:
    _input:
      description: The program and its arguments, or assignments of variables.
      type: list
      elements: str
      required: true
    style:
      description: V(command) for C(ExecStart) of a unit, V(setting) for another of
        its settings, V(cron) for a crontab.
      type: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "ExecStart={{ ['/usr/bin/echo', '100 %'] | quorate.swarm.schedule_command('command') }}"

RETURN:
  _value:
    description: The line.
    type: str
