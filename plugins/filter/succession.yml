---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: succession
  short_description: Deprecated. Use the role rejoin_manager
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the role P(quorate.swarm.rejoin_manager#role) instead.
    - Decides what a rejoined node inherits from its previous nodes.
    - A host that rejoins becomes a new, active node without labels. The previous node is removed only after its
      labels and availability have been copied.
  positional: _input
  options:
    _input:
      description: The nodes of the swarm, as M(quorate.swarm.swarm_info) lists them.
      type: list
      elements: dict
      required: true
    node_id:
      description: The host's current node ID.
      type: str
      required: true
    former:
      description:
        - Previous nodes as M(quorate.swarm.swarm_info) lists them, in order of precedence. Nodes with another host
          name are ignored.
        - Nodes that are down, are outside the quorum, and have the same host name and address are included
          automatically.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  - name: Decide what the new node gets
    ansible.builtin.set_fact:
      succession: "{{ swarm.nodes | quorate.swarm.succession(node_id=joined.node_id, former=before.nodes) }}"

RETURN:
  _value:
    description:
      - C(give), with C(labels) and C(availability), or empty if the node has its own or there is nothing to inherit;
        and C(remove), the previous nodes that are still listed, each with C(id) and C(name).
    type: dict
