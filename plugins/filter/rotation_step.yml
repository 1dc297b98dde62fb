---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rotation_step
  short_description: Deprecated. Use the role rotate_unlock_key
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rotate_unlock_key#role) instead.
    - Decides from a swarm's escrow entries whether to rotate its key or finish an interrupted rotation.
  positional: _input
  options:
    _input:
      description: Entries of the escrow, as P(quorate.swarm.unlock_key_escrow#role)
        sets them.
      type: list
      elements: dict
      required: true
    current:
      description: Fingerprint of the current key; null when autolock is off.
      type: str
      required: true
    missing:
      description: Names of the unavailable managers.
      type: list
      elements: str
      default: []
    autolock:
      description: The requested autolock setting.
      type: str
      choices:
        - unchanged
        - enabled
        - disabled
      default: unchanged
    policy:
      description: The rotation policy.
      type: str
      choices:
        - always
        - older_than
        - never
      default: always
    anew:
      description: Whether the swarm was restored, in which case no rotation counts as interrupted.
      type: bool
      default: false

EXAMPLES: |
  - name: Compute the plan
    ansible.builtin.debug:
      msg: "{{ unlock_key_escrow_entries | quorate.swarm.rotation_step(current=now.unlock_key_fingerprint) }}"

RETURN:
  _value:
    description:
      - C(rotate), C(autolock) and C(created) for M(quorate.swarm.swarm_unlock_key),
        C(needed), the fingerprints of other keys that are not retired, and C(interrupted).
        No key.
    type: dict
