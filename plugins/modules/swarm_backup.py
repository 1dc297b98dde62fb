#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_backup
short_description: Back up the Docker Swarm state of a manager
version_added: 0.1.0
description:
  - Stops the Docker Engine of a manager for a moment, copies the swarm state, and starts and unlocks the engine again. Then it
    writes an archive and verifies it, down to every record of the raft store.
  - It refuses to stop a manager when the quorum would not hold without it, when it leads others, or when the swarm has not
    settled.
  - The engine runs again afterwards, whatever happens (see O(dead_man_timeout)).
  - It also refuses when the engine could not start again, because of its configuration, certificates or raft store.
  - All containers on this manager stop with its engine. Tasks with local data are held on it (see M(quorate.swarm.swarm_hold)),
    standalone containers are started again, and the module waits until everything runs.
  - Every backup first releases the holds that an interrupted run has left in the swarm.
  - The archive holds the keys of the swarm. Without autolock, whoever can read it can read every secret of the swarm; with
    autolock, whoever has the unlock key as well.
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
  - PyNaCl, to open the raft store of the copy
attributes:
  idempotent:
    support: none
    details:
      - Each run makes a new archive.
options:
  directory:
    description:
      - Directory for the archives, on this host.
      - It is made with mode V(0700). One that others can enter is refused.
    type: path
    default: /var/backups/quorate-swarm
  method:
    description:
      - V(cold) stops the engine while the state is copied, as the guide of Docker has it.
      - V(hot) copies the state of the running engine, also of the leader, and is verified alike. All that was confirmed before the
        backup began is in it.
    type: str
    choices: [cold, hot]
    default: cold
  leader:
    description:
      - What to do when this manager leads others. Stopping it blocks the management API of all managers for 10 to 20 seconds.
      - V(refuse) fails, V(stop) stops it.
      - V(step_down) hands the leadership over first, which blocks no other manager. It needs O(peer_docker_host).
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
      - Allow the backup of a swarm with one or two managers, although nobody can manage the swarm while the engine is stopped.
        Its tasks on other nodes go on.
    type: bool
    default: false
  keep:
    description:
      - Number of archives of this manager to keep in O(directory), the new one included. All are kept by default.
      - 'Or rules that keep fewer the older they are, such as C({"keep_hourly": 24, "keep_daily": 14}), as for
        M(quorate.swarm.swarm_archive_copy).'
      - Only archives of the same O(method) are counted, and removed.
      - An archive to which the new one adds nothing, because nobody has changed the swarm since, is not kept beside it.
      - Archives that claim to be newer than the new one were made while a clock was ahead. They stay, and do not count.
    type: raw
  escrowed_fingerprints:
    description:
      - Fingerprints of the unlock keys that are kept. A swarm whose current key is none of them is not backed up.
      - With O(escrow_cluster_id), these are the keys in the escrow.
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
- name: Back up this manager and keep a fortnight of archives
  quorate.swarm.swarm_backup:
    keep: 14
  register: backup

- name: Say where it is
  ansible.builtin.debug:
    msg: "{{ backup.archive }} {{ backup.checksum }}, the engine was down for {{ backup.downtime }} s"

- name: Back up the only manager of a small swarm
  quorate.swarm.swarm_backup:
    allow_control_plane_outage: true
"""

RETURN = r"""
archive:
  description: Path of the archive on this host. In check mode, the path as it would be if it were made now.
  returned: success
  type: str
  sample: /var/backups/quorate-swarm/swarm_2jt0p6gmnx0cgpq3gm1vl9vvt_x1n8lbvdvhs6zbzmrs7sbk1gh_20260131T020304Z.tar.gz
checksum: {description: SHA-256 of the archive., returned: "success, outside check mode", type: str}
size: {description: Size of the archive in bytes., returned: "success, outside check mode", type: int}
manifest:
  description: What the archive says of itself. Holds names and IDs, no secrets.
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
  description: Archives that were removed because of O(keep), or because the new one has all that was in them and nothing else.
  returned: success, outside check mode
  type: list
  elements: str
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

import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, VOLUMES, WAIT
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
    "escrowed_fingerprints": {"type": "list", "elements": "str"},
}


def back_up(host: Host) -> BackupResult:
    backup = Backup(host)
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
