---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: cron_fields
  short_description: Deprecated. Use the role schedule
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.schedule#role) instead.
    - Splits a cron schedule into its five fields.
    - Returns the fields as M(ansible.builtin.cron) expects them.
  positional: _input
  options:
    _input:
      description: Five fields, such as V(0 2 * * *).
      type: str
      required: true

EXAMPLES: |
  - name: Show the hour
    ansible.builtin.debug:
      msg: "{{ ('0 2 * * *' | quorate.swarm.cron_fields).hour }}"

RETURN:
  _value:
    description: C(minute), C(hour), C(day), C(month) and C(weekday).
    type: dict
