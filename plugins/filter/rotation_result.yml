---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: rotation_result
  short_description: Deprecated. Use the role rotate_unlock_key
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rotate_unlock_key#role) instead.
    - Turns the plan of P(quorate.swarm.rotation_plan#filter) and the outcomes on the hosts into one result. It
      contains no key.
  positional: _input, outcomes
  options:
    _input:
      description: The plan.
      type: dict
      required: true
    outcomes:
      description: The outcome of the rotation for the acting host of each swarm.
      type: dict
      required: true

EXAMPLES: |
  - name: Show which swarms have a new key
    ansible.builtin.debug:
      msg: "{{ (plan | quorate.swarm.rotation_result(outcomes)).swarms | selectattr('change', 'equalto', 'rotate') }}"

RETURN:
  _value:
    description:
      - C(good), whether nothing failed.
      - C(swarms), each with C(cluster_id), C(host), C(good), C(problem), C(change),
        and the fingerprints C(previous) and C(current).
    type: dict
