---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: remedy_plan
  short_description: Deprecated. Use the role health
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.health#role) instead.
    - Plans remedies for unreachable managers.
    - Finds the unreachable managers, the host that applies the remedy, and any reasons to refuse.
  positional: _input, infos, remedy
  options:
    _input:
      description: The verdict of P(quorate.swarm.health_verdict#filter).
      type: dict
      required: true
    infos:
      description: The input of that filter.
      type: dict
      required: true
    remedy:
      description: The remedy to apply.
      type: str
      choices:
        - restart
        - reboot
        - replace
      required: true

EXAMPLES: |
  - name: Show which managers would be restarted
    ansible.builtin.debug:
      msg: "{{ verdict | quorate.swarm.remedy_plan(infos, 'restart') | map(attribute='name') }}"

RETURN:
  _value:
    description:
      - For each such manager C(cluster_id), C(actor) (the host that acts), C(node_id), C(host), C(name),
        C(replacement) (node ID of the worker that is promoted in its place), and C(problem), the reason for a
        refusal, or null.
    type: list
    elements: dict
