#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_unlock
short_description: Unlock a locked manager
version_added: 0.1.0
description:
  - Unlocks the manager on this host. The keys are tested against its key file, and only the first match is sent to the
    engine.
  - After a power cut, a swarm has a quorum again when a majority of its managers is unlocked. Unlock all of them at the same
    time, without C(serial), as the role P(quorate.swarm.unlock#role) does.
  - A manager that was down while the key was rotated needs the previous key, so pass older keys too.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.wait
  - quorate.swarm.timeouts.dead_man
  - quorate.swarm.volumes
  - quorate.swarm.attributes
requirements:
  - PyNaCl, to try the keys
  - crc32c, to check the raft log first; without it, the module warns
  - cryptography, to read the cluster ID in the node certificate
attributes:
  idempotent:
    details:
      - After RV(outcome=locked_again), the next run unlocks the manager again.
options:
  hold_tasks:
    description:
      - As soon as there is a quorum, hold the tasks with local data on the nodes where they last ran. Otherwise Swarm may start
        them on other nodes, on empty volumes.
      - Release them with O(quorate.swarm.swarm_hold#module:after_outage) of M(quorate.swarm.swarm_hold).
    type: bool
    default: false
    version_added: 1.1.0
  disposable_volumes:
    version_added: 1.1.0
  shared_volumes:
    version_added: 1.1.0
  allow_empty_volumes:
    version_added: 1.1.0
  restart_if_stuck:
    description:
      - Restart the engine if there is no quorum after O(wait_timeout) and the unlock blocks the engine, see RV(stuck).
      - The restart takes 90 seconds and leaves the manager locked. It is refused if the engine could not start again.
    type: bool
    default: false
  wait_timeout:
    description:
      - Seconds to wait for a leader after the unlock. An election took up to 16 seconds with three managers unlocked
        together, and up to 34 with one of them missing.
    default: 30
seealso:
  - module: quorate.swarm.swarm_info
  - name: Lock your swarm to protect its encryption key
    description: Docker's documentation of autolock.
    link: https://docs.docker.com/engine/swarm/swarm_manager_locking/
"""

EXAMPLES = r"""
- name: Unlock this manager with the current key, or with the one before the last rotation
  quorate.swarm.swarm_unlock:
    unlock_keys:
      - "{{ vault_unlock_key }}"
      - "{{ vault_previous_unlock_key }}"
  register: unlock

- name: Report a missing quorum
  ansible.builtin.debug:
    msg: "no quorum yet, {{ unlock.quorum.majority }} of {{ unlock.quorum.managers }} managers are needed"
  when: unlock.state != 'manager'
"""

RETURN = r"""
outcome:
  description:
    - V(unlocked) - the manager was unlocked and has a leader. In check mode, a key matches.
    - V(unlocked_without_quorum) - the manager accepted the key and waits for other managers. Unlock those too.
    - V(already_unlocked) - the manager was not locked. Nothing was done.
    - V(locked_again) - there was no quorum in time, and O(restart_if_stuck) restarted the engine.
  returned: success
  type: str
state:
  description: State of this host afterwards, as RV(quorate.swarm.swarm_info#module:state). V(manager) means that there is a quorum.
  returned: always
  type: str
stuck:
  description:
    - Whether the engine is blocked by an unlock that waits for a quorum. Init, join and leave requests then hang, and a
      stop takes 90 seconds. The quorum unblocks the engine, as does a restart with O(restart_if_stuck) or
      M(quorate.swarm.swarm_engine).
  returned: success
  type: bool
quorum:
  description: Manager counts; null where unknown.
  returned: always
  type: dict
  contains:
    managers: {description: Number of managers., type: int}
    majority: {description: Number of managers that must be unlocked and reach one another., type: int}
    reachable: {description: Number of reachable managers. Null without a leader., type: int}
unlock_key_fingerprint:
  description: Fingerprint of the matching key; null if the manager was not locked or no key matches.
  returned: always
  type: str
  sample: uk1:5feceb66ffc86f38d952786c6d696c79
recovered:
  description:
    - Whether none of O(unlock_keys) matched and the key was recovered from the manager's disk, after an interrupted
      rotation. Finish that with P(quorate.swarm.rotate_unlock_key#role).
  returned: always
  type: bool
escrowed:
  description: The recovered key was stored in the escrow.
  returned: when a key was recovered and stored under O(escrow_cluster_id)
  type: bool
  version_added: 1.3.0
cluster_id: {description: ID of the swarm., returned: always, type: str}
kek_version: {description: Version index at which this manager adopted its unlock key., returned: always, type: int}
steps:
  description: The steps that were taken.
  returned: always
  type: list
  elements: dict
  contains:
    step: {description: Name of the step., type: str}
    seconds: {description: Its duration., type: float}
error: {description: "Kind of the error, see the notes.", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, UNLOCK_KEYS, VOLUMES
from ..module_utils.module import run
from ..module_utils.operations.keys.unlock import unlock

ARGUMENTS = {
    "hold_tasks": {"type": "bool", "default": False},
    "restart_if_stuck": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 30},
}


def main() -> None:
    run(unlock, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **DEAD_MAN, **VOLUMES, **ARGUMENTS})


if __name__ == "__main__":
    main()
