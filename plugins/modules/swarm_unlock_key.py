#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_unlock_key
short_description: Rotate the unlock key, or set autolock
version_added: 0.1.0
description:
  - Switches autolock on or off, or rotates the unlock key. Without options it changes nothing.
  - Reports which key opens this manager's key file. To verify all managers, use the role
    P(quorate.swarm.rotate_unlock_key#role).
  - A manager that is down while the key is rotated or autolock is disabled returns locked. It needs the previous key,
    which the swarm no longer reveals.
  - If an escrow is configured, the current key is stored in it before the change, and the new key after it. The module
    warns if a new key is neither stored nor returned.
  - The key belongs to the whole swarm. Change it on one manager only, for example with C(run_once).
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.settle
  - quorate.swarm.attributes
requirements:
  - PyNaCl, to try keys on the key file
  - crc32c, to read the raft log
attributes:
  idempotent:
    support: partial
    details:
      - Not with O(rotate=always), which rotates the key each time, or with O(raft_key=replace).
options:
  autolock:
    description: Whether managers have to be unlocked after a start. Unchanged by default.
    type: bool
  rotate:
    description:
      - V(always) or V(true) replaces the unlock key, V(never) or V(false) keeps it, and V(older_than) replaces it once it is
        O(older_than) days old.
      - A rotation is an error while autolock is off.
      - Enabling autolock in the same call creates a new key, which is not rotated.
    type: raw
    default: never
  older_than:
    description: Age in days at which the key is rotated. Required with O(rotate=older_than).
    type: float
  created:
    description:
      - When the current key was created, such as V(2026-01-31T02:03:04Z). The escrow records this time, the engine does not.
      - Without it, O(rotate=older_than) treats the key as old.
    type: str
  wait_timeout:
    description: Seconds to wait until the key file of this manager is encrypted with the current key.
    type: int
    default: 30
  current_fingerprint:
    description:
      - Fingerprint of the key that you have stored. Nothing is changed if the current key differs.
      - Needed to rotate the key, or to switch autolock off, while a manager cannot be reached, unless an escrow is used.
    type: str
  unlock_keys:
    description:
      - Older unlock keys, to verify that they no longer open this manager's key file.
  escrow_cluster_id:
    description:
      - Cluster ID under which the keys are stored in the escrow. With it, a change is refused unless the escrow is usable.
      - By default, a task with O(autolock), O(rotate), O(raft_key) or O(keep_key_file) uses a configured escrow with the ID of this
        manager's swarm, and fails if that escrow is unusable. An empty string switches this off.
  keep_key_file:
    description:
      - V(true) saves an encrypted copy of the key file beside the state directory before any change. If the new key is
        lost before it is stored, M(quorate.swarm.swarm_unlock) recovers it with this copy and the old key.
      - V(false) removes the copy when RV(key_file.proven=true). If O(unlock_keys) or an escrow is given, one of them must
        also have the current key.
      - By default neither is done.
    type: bool
  raft_key:
    description:
      - A step in replacing the keys that encrypt the raft store of each manager. P(quorate.swarm.renew_trust#role) takes all steps.
      - V(prepare) copies this manager's key file, so that M(quorate.swarm.swarm_unlock) can recover an unlock key that
        a power failure loses. Without autolock, the copy is not encrypted either. O(keep_key_file=false) removes it.
      - V(replace) also switches autolock for a moment, which makes every manager replace its raft key. With autolock,
        this creates an unlock key that the former raft keys reveal. Rotate it once every manager has its new raft key.
    type: str
    choices: [prepare, replace]
    version_added: 2.0.0
  former_raft_key:
    description:
      - An earlier RV(key_file.raft_key) of this manager. RV(key_file.proven) then also requires that this key has been replaced.
    type: str
    version_added: 2.0.0
  return_key:
    description: Return the key as RV(unlock_key). Requires C(no_log=true) on the task.
    type: bool
    default: false
seealso:
  - module: quorate.swarm.swarm_unlock
  - module: quorate.swarm.swarm_escrow
  - name: Lock your swarm to protect its encryption key
    description: Docker's documentation of autolock.
    link: https://docs.docker.com/engine/swarm/swarm_manager_locking/
"""

EXAMPLES = r"""
# For a play on the managers of one swarm, with swarm_escrow_file or swarm_escrow_program set.
- name: Switch autolock on, and put the key into the escrow
  quorate.swarm.swarm_unlock_key:
    autolock: true
  run_once: true

- name: Rotate the key, and also return it for another store
  quorate.swarm.swarm_unlock_key:
    rotate: true
    return_key: true
  register: rotation
  run_once: true
  no_log: true

- name: Verify that every manager has the current key
  quorate.swarm.swarm_unlock_key:
  register: unlock_key
  failed_when: not unlock_key.key_file.proven
"""

RETURN = r"""
change:
  description: The change made, or planned in check mode. One of V(none), V(enable), V(disable), V(rotate) or V(replace_raft_key).
  returned: success
  type: str
autolock: {description: "Whether autolock is on now. Check mode reports the unchanged setting.", returned: success, type: bool}
unlock_key_fingerprint:
  description: Fingerprint of the current key; null when autolock is off.
  returned: success
  type: str
  sample: uk1:5feceb66ffc86f38d952786c6d696c79
previous_fingerprint: {description: Fingerprint of the key before this call., returned: success, type: str}
unlock_key:
  description: The current key; the last key if this call disabled autolock; otherwise an empty string.
  returned: with O(return_key=true)
  type: str
escrow:
  description: The swarm's escrow entries before this call, as M(quorate.swarm.swarm_escrow) returns them, without the keys.
  returned: when an escrow is used
  type: list
  elements: dict
key_file:
  description: State of this manager's key file.
  returned: success
  type: dict
  contains:
    sealed: {description: Whether it is encrypted with an unlock key., type: bool}
    kek_version: {description: Version index at which this manager adopted its unlock key., type: int}
    opened_by:
      description: Fingerprints of the keys that open it, among the current key and O(unlock_keys).
      type: list
      elements: str
    proven:
      description: It opens with the current key and with none of O(unlock_keys); with autolock off, it is not encrypted.
      type: bool
    raft_key:
      description: Fingerprint of the key of this manager's raft store. Null while it is being replaced, or cannot be read.
      type: str
      version_added: 2.0.0
cluster_id: {description: ID of the swarm., returned: success, type: str}
node_id: {description: ID of this manager., returned: success, type: str}
unreachable_managers:
  description: Names of the managers that the swarm cannot reach. They need the previous key when they return.
  returned: success
  type: list
  elements: str
steps:
  description: The steps that were taken.
  returned: success
  type: list
  elements: dict
  contains:
    step: {description: Name of the step., type: str}
    seconds: {description: Its duration., type: float}
error: {description: "Kind of the error, see the notes.", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, ESCROW, SETTLE, UNLOCK_KEYS
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.operations.keys.unlock_key import manage_unlock_key
from ..module_utils.results.unlock_key import UnlockKeyResult

ARGUMENTS: dict[str, t.Any] = {
    "autolock": {"type": "bool"},
    "rotate": {"type": "raw", "default": "never"},
    "older_than": {"type": "float"},
    "created": {"type": "str"},
    "wait_timeout": {"type": "int", "default": 30},
    "current_fingerprint": {"type": "str"},
    "keep_key_file": {"type": "bool", "no_log": False},
    "raft_key": {"type": "str", "choices": ["prepare", "replace"], "no_log": False},
    "former_raft_key": {"type": "str", "no_log": False},
    "return_key": {"type": "bool", "default": False, "no_log": False},
}


def change(host: Host) -> UnlockKeyResult:
    returns_key = host.params["return_key"]
    if returns_key and not host.module.no_log and not host.params["escrow_cluster_id"]:
        raise Refused("return the unlock key", "this task would show it", "Set no_log to true for the task")
    result, key = manage_unlock_key(host)
    if returns_key:
        result.unlock_key = key
    elif result.change != "none" and result.autolock and not host.check:
        host.warn(
            f"The new unlock key {result.unlock_key_fingerprint} was neither stored in an escrow nor returned. "
            "Store it before a manager restarts: docker swarm unlock-key"
        )
    return result


def main() -> None:
    run(change, {**DOCKER, **DAEMON, **ESCROW, **SETTLE, **UNLOCK_KEYS, **ARGUMENTS})


if __name__ == "__main__":
    main()
