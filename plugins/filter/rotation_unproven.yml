---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rotation_unproven
  short_description: Deprecated. Use the role rotate_unlock_key
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rotate_unlock_key#role) instead.
    - Takes each manager's result of M(quorate.swarm.swarm_unlock_key), and returns a reason for each manager whose
      key file was not verified with the current key.
  positional: _input
  options:
    _input:
      description: Results of a loop over hosts with the loop variable C(__rotate_unlock_key_host).
      type: list
      elements: dict
      required: true
    current:
      description: Fingerprint of the current key; null when autolock is off.
      type: str
      required: true

EXAMPLES: |
  - name: Check the health
    ansible.builtin.debug:
      msg: "{{ proof.results | quorate.swarm.rotation_unproven(current=now.unlock_key_fingerprint) }}"

RETURN:
  _value:
    description: The reasons.
    type: list
    elements: str
