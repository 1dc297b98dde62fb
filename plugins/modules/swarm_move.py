#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_move
short_description: Change the only manager's address
version_added: 1.0.0
description:
  - A manager keeps the raft address with which it joined, and no Docker command changes it. This module rewrites the address in
    a copy of the state directory, swaps the copy in, and keeps the original. The manager keeps its node ID.
  - It also works when the manager is locked, its engine is down, or its swarm is in state error because the listen address is gone.
  - It refuses a manager whose swarm has other managers. The role P(quorate.swarm.move_manager#role) rejoins such a manager.
  - If anything fails, the module rolls back and restarts the engine (see O(dead_man_timeout)).
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.wait
  - quorate.swarm.timeouts.dead_man
  - quorate.swarm.addresses
  - quorate.swarm.volumes
  - quorate.swarm.parking
  - quorate.swarm.parking.keep
  - quorate.swarm.attributes
requirements:
  - cryptography
  - PyNaCl
  - crc32c
notes:
  - The engine restarts, and with it the containers of this host. Standalone containers are started again.
  - Workers do not know the new address. M(quorate.swarm.swarm_reconnect) tells them, and the role
    P(quorate.swarm.move_manager#role) does that.
seealso:
  - module: quorate.swarm.swarm_reconnect
  - module: quorate.swarm.swarm_restore
"""

EXAMPLES = r"""
- name: Move a single-node swarm to the address that its host has now
  quorate.swarm.swarm_move:

- name: Move an autolocked manager to the public address of its cloud host
  quorate.swarm.swarm_move:
    advertise_address: 203.0.113.7
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
"""

RETURN = r"""
relocated: {description: "Whether an address of the manager was, or would be, changed.", returned: success, type: bool}
cluster_id: {description: ID of the swarm., returned: success, type: str}
node_id: {description: Node ID of this manager., returned: success, type: str}
address: {description: Raft address of this manager afterwards., returned: success, type: str}
moved_from: {description: "Its previous raft address, or null if that stays.", returned: success, type: str}
listen_address: {description: Its listen address afterwards., returned: success, type: str}
data_path_address: {description: "Its address for overlay traffic afterwards, or an empty string.", returned: success, type: str}
left_data:
  description: A warning for each task that returns to its data, and leaves newer writes on another node.
  returned: success
  type: list
  elements: str
impact:
  description: What the move does to services and standalone containers, as sentences.
  returned: success
  type: list
  elements: str
staying: {description: The sentence in RV(impact) for each task that stays with its data., returned: success, type: dict}
quarantine:
  description: Where the old state directory is kept, or null if it was not replaced.
  returned: success
  type: str
steps:
  description: The steps that were taken.
  returned: always
  type: list
  elements: dict
  contains:
    step: {description: Name of the step., type: str}
    seconds: {description: How long it took., type: float}
error: {description: "Kind of the error, such as V(refused) or V(timed_out).", returned: failure, type: str}
error_details:
  description: Details of the error. C(rolled_back) is V(true) if the previous state was restored.
  returned: failure
  type: dict
severities:
  description: V(warning) or V(error) for each such line of this result, by its path of keys and indexes.
  returned: when there are such lines
  type: dict
"""

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, UNLOCK_KEYS, WAIT
from ..module_utils.module import Host, run
from ..module_utils.operations.recovery.force_new_cluster import ADDRESS_OPTIONS, WORKLOAD_OPTIONS
from ..module_utils.operations.recovery.move import ManagerMove
from ..module_utils.results.move import MoveResult


def move(host: Host) -> MoveResult:
    host.daemon.claim()
    operation = ManagerMove(host)
    try:
        planned = operation.plan()
        return planned if host.check else operation.carry_out(planned)
    finally:
        operation.cleanup()


def main() -> None:
    run(move, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **WAIT, **DEAD_MAN, **WORKLOAD_OPTIONS, **ADDRESS_OPTIONS})


if __name__ == "__main__":
    main()
