---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: superseded_copies
  short_description: Deprecated. Use the module swarm_archive_copy
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the module M(quorate.swarm.swarm_archive_copy) instead.
    - Selects the copies that no rule keeps, like C(restic forget). Each rule keeps the newest copy of the given
      number of most recent hours, days, weeks or months that have one (UTC; weeks begin on Monday).
  positional: _input, like
  options:
    _input:
      description: Paths of the copies at one destination. Swarm and creation time are read from the file names.
      type: list
      elements: str
      required: true
    like:
      description:
        - Name of the new copy, which is always kept. Only copies of the same swarm and the same form, plain or
          encrypted, are considered.
      type: str
      required: true
    keep:
      description:
        - C(keep_last), C(keep_hourly), C(keep_daily), C(keep_weekly), C(keep_monthly), C(keep_yearly).
          Without a rule, all copies are
          kept.
      type: dict
      required: true

EXAMPLES: |
  - name: Show what would be removed
    ansible.builtin.debug:
      msg: "{{ paths | quorate.swarm.superseded_copies(paths | first, {'keep_daily': 7, 'keep_monthly': 12}) }}"

RETURN:
  _value:
    description: The paths to remove, newest first.
    type: list
    elements: str
