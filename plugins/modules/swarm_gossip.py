#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_gossip
short_description: "Internal: reconnect a manager's gossip"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - After a restore, or the restart of the only manager, containers on the manager and on other nodes do not find each other
    for up to 90 seconds, until the engines retry. This module makes the engines exchange their member lists and endpoints at
    once. It restarts nothing, and does nothing if this manager knows all ready nodes on the ingress network.
  - It reads the gossip keys from the raft store, and connects to port 7946 of the absent nodes. If that is not possible, it
    waits for the engines' own retry, for at most 75 seconds and at most O(wait_timeout).
  - It does not fail if nodes stay absent. M(quorate.swarm.swarm_reconnect) restarts a worker that has other gossip keys.
  - It runs on a manager with a quorum.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.wait
  - quorate.swarm.attributes
requirements:
  - cryptography
  - PyNaCl
  - crc32c
seealso:
  - module: quorate.swarm.swarm_reconnect
"""

EXAMPLES = r"""
- name: Reconnect the overlay networks after a restart of the only manager
  quorate.swarm.swarm_gossip:
  register: gossip
  failed_when: gossip.absent | length > 0
"""

RETURN = r"""
introduced:
  description: IDs of the nodes that were introduced to this manager, or in check mode would be.
  returned: success
  type: list
  elements: str
absent:
  description: The ready nodes that are still no gossip peers of this manager.
  returned: success
  type: list
  elements: dict
  contains:
    node_id: {description: Node ID., type: str}
    address: {description: The node's address., type: str}
    port_error: {description: Why its gossip port could not be reached. Empty if the port is open., type: str}
    other_keys: {description: Whether it has other gossip keys than this manager., type: bool}
error: {description: "Kind of the error, such as V(not_a_manager) or V(quorum_lost).", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

from ..module_utils.argspec import DAEMON, DOCKER, WAIT
from ..module_utils.module import run
from ..module_utils.operations.nodes.gossip import gather_peers


def main() -> None:
    run(gather_peers, {**DOCKER, **DAEMON, **WAIT})


if __name__ == "__main__":
    main()
