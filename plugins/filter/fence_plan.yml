---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: fence_plan
  short_description: Deprecated. Use the role restore
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.restore#role) instead.
    - Checks that the other managers of a swarm are fenced.
    - Managers that keep running beside a forced new cluster form a second swarm with the same cluster ID. One swarm
      then takes over the other, and writes are lost.
  positional: _input
  options:
    _input:
      description:
        - The result of M(quorate.swarm.swarm_info) for each current, former or intended manager.
        - The entry of an unreachable host has C(unreachable) set to V(true).
      type: dict
      required: true
    target:
      description: The inventory host of the restore.
      type: str
      required: true
    cluster_id:
      description: Cluster ID of the archive.
      type: str
      required: true
    target_node_id:
      description: Node ID of the archived manager.
      type: str
      required: true
    archived_managers:
      description: Managers of the archive's inventory, each with C(id), C(hostname)
        and C(address).
      type: list
      elements: dict
      required: true
    peers:
      description: RV(quorate.swarm.swarm_restore#module:peers) of M(quorate.swarm.swarm_restore).
      type: list
      elements: dict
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
    may_stop:
      description: Whether running members will be stopped, and therefore cause no refusal.
      type: bool
      default: false
    variable:
      description: Name of the variable that holds O(lost), for use in messages.
      type: str
      default: restore_lost_managers

EXAMPLES: |
  - name: Fail unless the restore may begin
    ansible.builtin.assert:
      that: (infos | quorate.swarm.fence_plan(target='m1', **facts)).reasons | length == 0

RETURN:
  _value:
    description:
      - C(reasons) for a refusal (empty if there are none), C(stopped) (hosts that are stopped or in another swarm),
        C(stale) (those that still have this swarm's state on disk), C(running) (hosts to stop, with O(may_stop)) and
        C(lost) (managers accepted as lost).
    type: dict
