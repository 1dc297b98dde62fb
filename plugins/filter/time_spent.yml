---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: time_spent
  short_description: Deprecated. Use the callback summary
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the callback P(quorate.swarm.summary#callback) instead.
    - Returns one line with the total time and the steps of the longest module call.
    - Steps shorter than half a second are omitted.
  positional: _input
  options:
    _input:
      description: The C(steps) returned by a module such as M(quorate.swarm.swarm_restore).
      type: list
      elements: dict
      required: true
    seconds:
      description: Duration of the whole run.
      type: float
      required: true

EXAMPLES: |
  - name: Show how long it took
    ansible.builtin.debug:
      msg: "{{ restored.steps | quorate.swarm.time_spent(seconds=77) }}"

RETURN:
  _value:
    description: The line.
    type: str
    sample: 77 s in all, of which stop 2 s, start 3 s, force a new cluster 9 s
