---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: recovery_plan
  short_description: Deprecated. Use the role recover_quorum
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.recover_quorum#role) instead.
    - Chooses the manager on which to recover a lost quorum.
    - Ranks the surviving managers, and lists any reasons to refuse the recovery.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info) with C(disk), for each current or intended manager.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    lost:
      description: Managers declared permanently lost, as inventory hosts, host names, addresses or node IDs.
      type: list
      elements: str
      required: true
    addresses:
      description: For each inventory host, the names and addresses by which a swarm
        may know it.
      type: dict
      required: true
  notes:
    - When the plan is refused, only the reason is meaningful.

EXAMPLES: |
  - name: Show where it would be recovered
    ansible.builtin.debug:
      msg: "{{ (infos | quorate.swarm.recovery_plan(lost=[], addresses={})).host }}"

RETURN:
  _value:
    description:
      - C(reasons) for a refusal (empty if there are none), C(healthy) (a host that sees a quorum, so that there is
        nothing to recover), C(host) (the most up-to-date survivor), C(ranking) (all survivors), C(managers) (those
        that it knows), C(stop) (hosts whose engines have to be stopped before), C(lost) (managers accepted as lost),
        C(cluster_id).
    type: dict
