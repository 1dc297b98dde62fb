---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: drain_plan
  short_description: Deprecated. Use the role drain_managers
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.drain_managers#role) instead.
    - Plans the draining of managers.
    - Selects the named managers, or all managers of all swarms.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info), by manager host.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    named:
      description: Inventory hosts, node IDs or host names. All managers when it is
        empty.
      type: list
      elements: str
      required: true
  notes:
    - When the plan is refused, only the reason is meaningful.

EXAMPLES: |
  - name: Show what would be drained
    ansible.builtin.debug:
      var: (infos | quorate.swarm.drain_plan(named=[])).swarms

RETURN:
  _value:
    description:
      - C(problem), the reason for a refusal, or null; C(swarms), each with C(cluster_id), C(actor) (the acting host)
        and C(targets), which have C(id), C(name), C(availability) and C(containers).
    type: dict
