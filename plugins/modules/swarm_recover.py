#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_recover
short_description: Recover a lost quorum
version_added: 0.1.0
description:
  - Makes this surviving manager the only one of its swarm, by a forced new cluster. Services, networks, secrets, configs, the
    cluster ID, certificate authority, join tokens and the unlock key stay as they are.
  - It does nothing if the swarm has a quorum, or regains it within O(settle_timeout).
  - If anything fails, the module rolls back and restarts the engine (see O(dead_man_timeout)).
  - Autolocked swarms are recovered as well, which Docker's own procedure cannot do. They keep their unlock key.
  - Workers get three minutes to find this manager, instead of the 30 seconds after which Docker reschedules their tasks.
  - It cleans up after an earlier run that was interrupted by a power failure.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.settle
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
options:
  down_managers:
    description:
      - The other managers that are known to be down and to stay down during the recovery, as node IDs or addresses.
      - Every other manager must be listed, unless its host has joined another swarm. An unreachable manager may only be
        partitioned. The module refuses if a listed manager answers.
    type: list
    elements: str
    default: []
  move_address:
    description:
      - Allow a host that no longer has the manager's raft address. The address is rewritten in the raft store, and the manager
        keeps its node ID. See O(advertise_address) for the new address.
      - The other managers then have to rejoin, and workers need M(quorate.swarm.swarm_reconnect).
    type: bool
    default: false
    version_added: 1.0.0
  preview:
    description:
      - Change nothing, as in check mode, and accept that other managers still run. Use it to get RV(impact) before stopping them.
    type: bool
    default: false
  settle_timeout:
    default: 45
notes:
  - The engine is stopped and started twice, and with it the containers of this host. Those on workers keep running.
    Standalone containers are started again. The module refuses if the daemon configuration would keep the engine from starting.
  - Entries that this manager does not know to be committed are dropped, see RV(dropped). Where several managers have survived,
    use the one with the most recent raft log. The role P(quorate.swarm.recover_quorum#role) does, and verifies on each host that
    the other engines are stopped.
  - The other managers stay in the node list, but leave the quorum. Those that return with their state rejoin
    automatically; remove the others with M(quorate.swarm.swarm_node).
seealso:
  - module: quorate.swarm.swarm_restore
  - module: quorate.swarm.swarm_quorum
  - name: Recover from losing the quorum
    description: The procedure in Docker's documentation.
    link: https://docs.docker.com/engine/swarm/admin_guide/#recover-from-losing-the-quorum
"""

EXAMPLES = r"""
# For a play on one surviving manager. lost_addresses lists the other managers, such as [10.0.0.12, 10.0.0.13].
- name: Check whether the swarm could be recovered here
  quorate.swarm.swarm_recover:
    down_managers: "{{ lost_addresses }}"
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
  check_mode: true

- name: Recover the autolocked swarm; its two other managers were lost in a fire
  quorate.swarm.swarm_recover:
    down_managers: "{{ lost_addresses }}"
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
"""

RETURN = r"""
outcome:
  description:
    - V(recovered) when a new cluster was forced.
    - V(quorum_returned) when the lost managers came back after the engine was stopped.
    - V(has_quorum) when the quorum was not lost, or only for the time of an election.
    - V(recoverable) in check mode or with O(preview), when a new cluster would be forced.
  returned: success
  type: str
cluster_id: {description: ID of the swarm., returned: success, type: str}
node_id: {description: Node ID of this manager., returned: when the state directory could be read, type: str}
address: {description: Raft address of this manager., returned: when the state directory could be read, type: str}
moved_from: {description: Its previous raft address., returned: when O(move_address) changes it, type: str}
autolock: {description: Whether the swarm is autolocked., returned: when the state directory could be read, type: bool}
managers:
  description: The managers that this one knew before the recovery, itself included.
  returned: when the state directory could be read
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    address: {description: IP address in the raft store., type: str}
peers:
  description: Results of probing the addresses of the other managers before anything was changed.
  returned: when the quorum was lost, except with O(preview)
  type: list
  elements: dict
  contains:
    address: {description: The address and port., type: str}
    state: {description: "V(closed), V(silent), V(alive), V(other) or V(unclear).", type: str}
    detail: {description: Explanation of the state., type: str}
impact:
  description: What the recovery does to services and standalone containers, as sentences.
  returned: when the quorum was lost
  type: list
  elements: str
staying: {description: The sentence in RV(impact) for each task that stays with its data., returned: when the quorum was lost, type: dict}
inventory:
  description: The objects of the swarm, by kind (nodes, services, networks, secrets, configs), as names and IDs.
  returned: when RV(outcome) is V(recovered)
  type: dict
difference:
  description: Objects in RV(inventory) that were not in the old state, by kind. A missing object fails the recovery.
  returned: when RV(outcome) is V(recovered)
  type: dict
dropped:
  description:
    - Changes that this manager does not know to be committed. The engine drops them, because it is unknown whether the lost
      managers had them.
  returned: when RV(outcome) is V(recovered)
  type: list
  elements: dict
  contains:
    action: {description: "V(create), V(update) or V(remove).", type: str}
    kind: {description: The kind of the object., type: str}
    id: {description: Its ID., type: str}
    name: {description: Its name., type: str}
    version: {description: Its version index., type: int}
quarantine:
  description: Where the old state directory is kept, or null when no new cluster was forced.
  returned: success, outside check mode, when the quorum was lost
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

import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, UNLOCK_KEYS, WAIT
from ..module_utils.module import Host, run
from ..module_utils.operations.recovery.force_new_cluster import ADDRESS_OPTIONS, WORKLOAD_OPTIONS
from ..module_utils.operations.recovery.recover import Recover
from ..module_utils.results.recover import RecoverResult

ARGUMENTS: dict[str, t.Any] = {
    "down_managers": {"type": "list", "elements": "str", "default": []},
    **ADDRESS_OPTIONS,
    "move_address": {"type": "bool", "default": False},
    "preview": {"type": "bool", "default": False},
    "settle_timeout": {"type": "int", "default": 45},
}


def recover(host: Host) -> RecoverResult:
    preview = host.params["preview"]
    host.check = host.check or preview
    host.daemon.claim()
    operation = Recover(host)
    try:
        if not operation.prepare(fence=not preview):
            return operation.result("has_quorum", changed=operation.is_untidy() if host.check else operation.tidy())
        if host.check:
            return operation.result("recoverable", changed=not preview)
        return operation.run()
    finally:
        operation.cleanup()


def main() -> None:
    run(recover, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **WAIT, **DEAD_MAN, **WORKLOAD_OPTIONS, **ARGUMENTS})


if __name__ == "__main__":
    main()
