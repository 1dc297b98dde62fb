#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_repair
short_description: Repair a node's damaged swarm state
version_added: 1.0.0
description:
  - Finds a torn or corrupt raft log, a damaged snapshot, a corrupt or oversized C(tasks.db), empty or missing state files,
    and expired or missing certificates. Check mode is the diagnosis; it also succeeds if no repair is possible.
  - A manager's repair is first made on a copy and booted in a private engine. The replaced files, or the whole original
    directory, are kept beside the state directory. An oversized C(tasks.db) is only a cache, and may be deleted.
  - A raft store keeps its newest intact snapshot and the entries that follow without a gap. RV(loss) says what is lost.
  - An engine that works is never restarted, because its memory may hold the last good copy. The exception is an
    expired root CA, which is extended with the same key while the engine is stopped.
  - The module sees only this host. The role P(quorate.swarm.repair#role) compares all managers and the archives, and
    chooses the way that loses least.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.wait
  - quorate.swarm.timeouts.dead_man
  - quorate.swarm.volumes
  - quorate.swarm.parking
  - quorate.swarm.parking.keep
  - quorate.swarm.attributes
requirements:
  - cryptography
  - PyNaCl
  - crc32c
options:
  allow_dropping_committed:
    description:
      - Allow a repair of damage in the middle of the log, which drops the readable changes behind it.
    type: bool
    default: false
  hold_tasks:
    description: If a restarted manager finds a quorum, hold the tasks with local data at once, as M(quorate.swarm.swarm_unlock) does.
    type: bool
    default: false
    version_added: 1.4.0
  force_new_cluster:
    description:
      - Make this manager the only one of its swarm. Without it, the raft store of a manager that has peers is never changed.
      - Use it only if no quorum can return, on the manager with the highest RV(log_end).
    type: bool
    default: false
  down_managers:
    description:
      - With O(force_new_cluster=true), the other managers, as node IDs or addresses. All must be listed, and stay down.
        The module refuses if one of them answers.
    type: list
    elements: str
    default: []
  preview:
    description:
      - Change nothing, as in check mode, but also make a temporary repaired copy to return RV(impact).
    type: bool
    default: false
  task_database_limit:
    description:
      - Size in MiB from which C(tasks.db) counts as oversized. V(0) accepts any size.
    type: int
    default: 512
  worker_identity:
    description:
      - The answer of M(quorate.swarm.swarm_worker_identity) to RV(identity_request). A worker needs it to replace its
        certificates or state files.
    type: dict
  advertise_address:
    description:
      - For a lost C(docker-state.json) of a worker. A manager always gets the address in its raft store.
    type: str
    default: ""
  listen_address:
    description:
      - For a lost C(docker-state.json). By default the node listens on all interfaces.
    type: str
    default: ""
  data_path_address:
    description:
      - For a lost C(docker-state.json). By default overlay traffic uses the advertised address.
    type: str
    default: ""
notes:
  - While it works, the module renames C(docker-state.json) to C(docker-state.json.suspended), so that an engine that starts
    meanwhile cannot harm the state. After an interruption or a rollback, the engine runs outside its swarm until the
    module runs again.
seealso:
  - module: quorate.swarm.swarm_worker_identity
  - module: quorate.swarm.swarm_recover
  - module: quorate.swarm.swarm_restore
"""

EXAMPLES = r"""
- name: Find out what is damaged, and what a repair would lose
  quorate.swarm.swarm_repair:
  check_mode: true
  register: diagnosis

- name: Repair the only manager of an autolocked swarm
  quorate.swarm.swarm_repair:
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
"""

RETURN = r"""
method:
  description:
    - V(none) if nothing is damaged.
    - V(in_place) if files are replaced while the engine runs, and V(restart) if it restarts afterwards.
    - V(alone) if a repaired copy is swapped in and leads the swarm alone.
    - V(replicate) if another manager must send the raft store again. The module cannot do that, and fails outside check mode.
  returned: success
  type: str
role: {description: "V(manager), V(worker), or empty if the host has no swarm state.", returned: success, type: str}
cluster_id: {description: ID of the swarm; empty if unknown., returned: success, type: str}
node_id: {description: ID of the node; empty if unknown., returned: success, type: str}
damage:
  description: What was found.
  returned: success
  type: list
  elements: dict
  contains:
    kind:
      description:
        - V(raft_log), V(snapshot), V(task_database), V(network_database), V(state_file), V(certificate), V(key) or V(engine).
        - Since 1.1.0 also V(rolled_back), for an intact raft log that lacks entries which this manager has acknowledged.
        - Since 1.2.0 also V(root_ca), for a raft store whose root CA has expired.
        - Since 1.4.0 also V(engine_database), for a database of the volumes or the builder, which you must move away.
      type: str
    message: {description: What is wrong., type: str}
    repair: {description: What a repair does about it; empty if it cannot., type: str}
start_hazard: {description: What a start of the engine would destroy; empty if nothing., returned: success, type: str}
refusal: {description: Why the node cannot be repaired from its own disk; empty if it can., returned: success, type: str}
obstacle:
  description:
    - V(state) if the refusal is final, V(unlock_key) if no key fits, V(host) if the host's configuration, clock or free space
      is the reason. Empty without a refusal.
  returned: success
  type: str
unfinished: {description: Whether an interrupted repair has left something that a run cleans up., returned: success, type: bool}
clock: {description: "The time of this host, in seconds since 1970.", returned: success, type: float}
managers:
  description: The managers that this node knows.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    address: {description: IP address., type: str}
log_end:
  description: The last usable entry of a manager's raft log; null if there is none.
  returned: success
  type: dict
  contains:
    term: {description: Its term., type: int}
    index: {description: Its index., type: int}
loss:
  description: What a repair of the raft store loses; null unless that is damaged and can be repaired.
  returned: success
  type: dict
  contains:
    entries: {description: The number of log entries that are known to be lost., type: int}
    may_be_more: {description: "Whether the log ends in damage, which may have held further entries.", type: bool}
    drops_committed: {description: Whether the repair needs O(allow_dropping_committed)., type: bool}
    readable:
      description: The lost changes that can still be read, except for those of tasks.
      type: list
      elements: dict
      contains:
        index: {description: Index of the log entry., type: int}
        action: {description: "V(create), V(update) or V(remove).", type: str}
        kind: {description: The kind of the object., type: str}
        name: {description: Its name., type: str}
    summary: {description: The same as sentences., type: list, elements: str}
identity_request:
  description: What to send to M(quorate.swarm.swarm_worker_identity); null unless a worker needs O(worker_identity).
  returned: success
  type: dict
  contains:
    public_key: {description: "The node's public key, DER in base64.", type: str}
    certificate: {description: "Its old certificate, PEM in base64; empty if it is lost.", type: str}
impact:
  description: What the repair does to services and standalone containers, as sentences. Only with the method V(alone).
  returned: success
  type: list
  elements: str
staying: {description: The sentence in RV(impact) for each task that stays with its data., returned: success, type: dict}
quarantine: {description: Where the replaced files are kept; null if there are none., returned: success, type: str}
steps:
  description: The steps that were taken.
  returned: always
  type: list
  elements: dict
  contains:
    step: {description: Name of the step., type: str}
    seconds: {description: How long it took., type: float}
error: {description: "Kind of the error, such as V(refused) or V(wrong_key).", returned: failure, type: str}
error_details:
  description: Details of the error. C(rolled_back) is V(true) if the previous state was put back.
  returned: failure
  type: dict
severities:
  description: V(warning) or V(error) for each such line of this result, by its path of keys and indexes.
  returned: when there are such lines
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, UNLOCK_KEYS, WAIT
from ..module_utils.module import run
from ..module_utils.operations.recovery.force_new_cluster import ADDRESS_OPTIONS, WORKLOAD_OPTIONS
from ..module_utils.operations.repair.repair import repair

ARGUMENTS: dict[str, t.Any] = {
    "allow_dropping_committed": {"type": "bool", "default": False},
    "hold_tasks": {"type": "bool", "default": False},
    "force_new_cluster": {"type": "bool", "default": False},
    "down_managers": {"type": "list", "elements": "str", "default": []},
    "preview": {"type": "bool", "default": False},
    "task_database_limit": {"type": "int", "default": 512},
    "worker_identity": {"type": "dict"},
    **ADDRESS_OPTIONS,
}


def main() -> None:
    run(repair, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **WAIT, **DEAD_MAN, **WORKLOAD_OPTIONS, **ARGUMENTS})


if __name__ == "__main__":
    main()
