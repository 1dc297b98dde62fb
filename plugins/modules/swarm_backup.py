#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_backup
short_description: Back up a manager's swarm state
version_added: 0.1.0
description:
  - Briefly stops the Docker Engine of a manager, copies the swarm state, and starts and unlocks the engine. Then
    writes an archive and verifies it, including every record of the raft store.
  - Refuses to stop a manager if the swarm would lose its quorum or has not settled, or if it is the leader of several
    managers.
  - The engine is started again even if the backup fails or is interrupted (see O(dead_man_timeout)).
  - Also refuses if the engine could not start again because of its configuration, certificates or raft store.
  - All containers on this manager stop with its engine. Tasks with local data are held on the node (see
    M(quorate.swarm.swarm_hold)), standalone containers are restarted, and the module waits until everything is
    running.
  - Every backup first releases any holds left by an interrupted run.
  - The archive contains the swarm's keys. Anyone who can read it can read every secret. With autolock, they also need
    the unlock key.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.timeouts.wait
  - quorate.swarm.timeouts.dead_man
  - quorate.swarm.volumes
  - quorate.swarm.attributes
requirements:
  - cryptography, to read the certificates
  - PyNaCl and crc32c, to open the raft store of the archive
attributes:
  idempotent:
    support: none
    details:
      - Each run makes a new archive.
options:
  directory:
    description:
      - Directory for the archives on this host.
      - It is created with mode V(0700). A directory that other users can access is refused.
    type: path
    default: /var/backups/quorate-swarm
  method:
    description:
      - V(cold) stops the engine while its state is copied, as Docker's guide recommends.
      - V(hot) copies the state of a running engine, even the leader's, and is verified in the same way. It contains
        every change acknowledged before the backup began.
    type: str
    choices: [cold, hot]
    default: cold
  leader:
    description:
      - What to do if this manager is the leader of several managers. Stopping it blocks the management API on all of
        them for 10 to 20 seconds.
      - V(refuse) fails. V(stop) stops the leader anyway.
      - V(step_down) transfers the leadership first, which blocks no other manager. It requires O(peer_docker_host).
    type: str
    choices: [refuse, step_down, stop]
    default: refuse
  peer_docker_host:
    description:
      - Engine API address of another manager, such as V(tcp://10.0.0.12:2376), for O(leader=step_down). The TLS options apply
        to it too.
      - If no manager exposes its API, run M(quorate.swarm.swarm_node) with C(step_down) on another manager first, as the role
        P(quorate.swarm.backup#role) does.
    type: str
  settle_timeout:
    description:
      - Seconds to wait before the backup for a leader, a reachable majority, and no node in state C(unknown).
      - Defaults to O(wait_timeout).
    type: int
  allow_control_plane_outage:
    description:
      - Allow a cold backup of a swarm with one or two managers. The control plane is down while the engine is
        stopped. Tasks on other nodes keep running.
    type: bool
    default: false
  keep:
    description:
      - Number of this manager's archives to keep in O(directory), including the new one. By default all are kept.
      - 'Also accepts the retention rules of M(quorate.swarm.swarm_archive_copy), such as C({"keep_hourly": 24,
        "keep_daily": 14}).'
      - V(auto) keeps the last 14, 14 daily, 8 weekly and 12 monthly ones.
      - Only archives made with the same O(method) and the same rules are counted and removed.
      - If the swarm has not changed, the new archive replaces the previous one, unless you keep archives by period.
      - Archives dated after the new one were made while a clock was ahead. They are kept and not counted.
    type: raw
  prune_all_series:
    description:
      - Apply O(keep) also to archives that were stored under other rules, or without any.
      - Defaults to the variable C(swarm_prune_all_series).
    type: bool
    default: false
    version_added: 1.1.0
  escrowed_fingerprints:
    description:
      - Fingerprints of the escrowed unlock keys. The backup is refused if the current key is not among them.
      - With O(escrow_cluster_id), they are read from the escrow.
    type: list
    elements: str
  wait_timeout:
    description:
      - Seconds to wait until this manager is ready and reachable after the backup.
seealso:
  - module: quorate.swarm.swarm_backup_info
  - module: quorate.swarm.swarm_restore
  - name: Back up the swarm
    description: The procedure in Docker's documentation.
    link: https://docs.docker.com/engine/swarm/admin_guide/#back-up-the-swarm
"""

EXAMPLES = r"""
- name: Back up every manager without stopping it, and keep 14 archives on each
  quorate.swarm.swarm_backup:
    method: hot
    keep: 14
  register: backup

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ backup.archive }} has the checksum {{ backup.checksum }}"

- name: Find the leader
  quorate.swarm.swarm_info:
  register: swarm

- name: Make a cold backup of each follower, one at a time
  quorate.swarm.swarm_backup:
    keep: 14
  throttle: 1
  when: swarm.quorum.managers >= 3 and not swarm.node.is_leader

- name: Make a cold backup of the only manager of a small swarm
  quorate.swarm.swarm_backup:
    allow_control_plane_outage: true
  when: swarm.quorum.managers == 1
"""

RETURN = r"""
archive:
  description: Path of the archive on this host. In check mode, the path that an archive made now would have.
  returned: success
  type: str
  sample: /var/backups/quorate-swarm/swarm_2jt0p6gmnx0cgpq3gm1vl9vvt_x1n8lbvdvhs6zbzmrs7sbk1gh_20260131T020304Z.tar.gz
checksum: {description: SHA-256 of the archive., returned: "success, outside check mode", type: str}
size: {description: Size of the archive in bytes., returned: "success, outside check mode", type: int}
manifest:
  description: The archive's manifest. Contains names and IDs, but no secrets.
  returned: success, outside check mode
  type: dict
downtime:
  description: Seconds during which the engine did not answer. 0 for a hot backup.
  returned: success, outside check mode
  type: float
interrupted:
  description:
    - The services that had no running task and the standalone containers that were stopped, each with C(name) and C(seconds).
    - The time runs from the request to stop the engine until they ran again.
  returned: success, outside check mode
  type: list
  elements: dict
removed:
  description: Archives removed because of O(keep), or because the swarm has not changed since they were made.
  returned: success, outside check mode
  type: list
  elements: str
other_series:
  description:
    - The number of archives that retention left alone because they were stored under other rules, by the name of
      those rules. V(unrecorded) stands for archives of releases before 1.1.0.
  returned: success, outside check mode
  type: dict
  sample: {last8-hourly24-daily7: 34}
  version_added: 1.1.0
steps:
  description: The steps that were taken, as C(step) and C(seconds).
  returned: always, outside check mode
  type: list
  elements: dict
  contains:
    step: {description: Name of the step., type: str}
    seconds: {description: Its duration., type: float}
error: {description: "Kind of the error, such as V(refused) or V(quorum_lost).", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

import contextlib
import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, VOLUMES, WAIT
from ..module_utils.data.volumes.lock import hold_data_lock
from ..module_utils.module import Host, run
from ..module_utils.operations.backups.backup import Backup
from ..module_utils.results.backup import BackupResult

ARGUMENTS: dict[str, t.Any] = {
    "directory": {"type": "path", "default": "/var/backups/quorate-swarm"},
    "method": {"type": "str", "choices": ["cold", "hot"], "default": "cold"},
    "leader": {"type": "str", "choices": ["refuse", "step_down", "stop"], "default": "refuse"},
    "peer_docker_host": {"type": "str"},
    "settle_timeout": {"type": "int"},
    "allow_control_plane_outage": {"type": "bool", "default": False},
    "keep": {"type": "raw"},
    "prune_all_series": {"type": "bool", "default": False},
    "escrowed_fingerprints": {"type": "list", "elements": "str"},
}


def back_up(host: Host) -> BackupResult:
    backup = Backup(host)
    with contextlib.ExitStack() as locks:
        if backup.is_cold and not host.check:  # a backup of data takes the two locks in this order too
            locks.enter_context(hold_data_lock(attempted="stop this manager for a backup"))
        host.daemon.claim()
        archive = backup.prepare()
        return BackupResult(archive=str(archive)) if host.check else backup.run()


def main() -> None:
    run(
        back_up,
        {**DOCKER, **DAEMON, **ESCROW, **WAIT, **DEAD_MAN, **VOLUMES, **ARGUMENTS},
        required_if=[("leader", "step_down", ["peer_docker_host"])],
    )


if __name__ == "__main__":
    main()
