---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: quorum_outlook
  short_description: Deprecated. Use the role recover_quorum
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.recover_quorum#role) instead.
    - Decides how long to wait for a quorum.
    - Compares the managers known to the survivors with those that can still exist. A manager is gone if it is
      declared lost, or if the host at its address is in no swarm or has another node ID.
    - The known managers may include one that was removed long ago. If too few remain, the wait is therefore still 10
      seconds, to rule out an election. A single survivor needs no wait, because no other manager could vote.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info) with C(identity), for each current or intended manager.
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
    settle_timeout:
      description: Seconds to wait if the quorum could return by itself.
      type: int
      required: true

EXAMPLES: |
  - name: Show how long to wait
    ansible.builtin.debug:
      msg: "{{ (infos | quorate.swarm.quorum_outlook(lost=['m2'], addresses={}, settle_timeout=60)).settle_timeout }}"

RETURN:
  _value:
    description: The outlook.
    type: dict
    contains:
      beyond_reach:
        description: Whether too few managers remain for a majority. False if unknown.
        type: bool
      settle_timeout:
        description: Seconds to wait before the quorum is considered lost.
        type: int
