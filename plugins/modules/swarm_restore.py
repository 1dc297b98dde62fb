#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_restore
short_description: Restore a Docker Swarm from an archive on this host
version_added: 0.1.0
description:
  - Makes this host the only manager of the archived swarm, with its services, networks, secrets and configs, its cluster
    ID, certificate authority, join tokens and unlock key. Other managers and the workers join it, or come back to it.
  - Verifies the archive completely, checks this host, and asks the other archived managers whether they live, before
    anything is touched.
  - If anything fails, the old state is put back and the engine started (see O(dead_man_timeout)).
  - Autolocked swarms are restored as well, which Docker's own procedure cannot do. They keep their unlock key.
  - A node certificate that has expired, from which no engine would start, is issued again with the key of the swarm's certificate
    authority, which is in the archive. An external authority has to do that itself.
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
  - PyNaCl, to open the raft store of the archive
attributes:
  check_mode:
    details:
      - The archive is extracted beside the state directory, checked there, and removed again.
  idempotent:
    support: none
    details:
      - A host that is in a swarm is refused without O(replace_state), and with it every run restores the archive again.
options:
  archive:
    description: The archive, on this host.
    type: path
    required: true
  at:
    description:
      - Restore the swarm as it was then, and not as it was when the archive was made. A time with its zone, such as
        V(2026-01-31 03:03 +01:00), V(before secret/db-password), which is right before that was removed, or the index of an entry of the
        raft log, as M(quorate.swarm.swarm_history) returns it.
      - Swarm does not date removals. An object is kept unless it was certainly removed before that second, and RV(point) names
        the objects in doubt.
      - An archive reaches back to its oldest raft snapshot. A moment out of reach is refused, with the range.
      - With autolock, the unlock key is afterwards the one that the swarm had then.
    type: str
  replace_state:
    description:
      - Allow to put the swarm state of this host aside, and so take this host out of the swarm that it is in.
      - The old state is kept in RV(quarantine).
    type: bool
    default: false
  allow_other_cluster:
    description: Allow O(replace_state) on a host whose state is that of another swarm than the archive's.
    type: bool
    default: false
  allow_missing_manifest:
    description:
      - Allow an archive without manifest, such as a tar file, zip file or copied directory. Whether its files are those that were copied, and
        whether the last changes are missing, cannot be known then.
    type: bool
    default: false
  allow_engine_downgrade:
    description: Allow an engine that is older than the one that made the archive.
    type: bool
    default: false
  reissue_certificate:
    description:
      - What to do if the node certificate in the archive has expired.
      - V(auto) issues a new one with the swarm's certificate authority, see RV(certificate_reissued). V(never) refuses the archive.
    type: str
    choices: [auto, never]
    default: auto
  lend_address:
    description:
      - Allow a host without the archived address. It is lent the address as M(quorate.swarm.swarm_address) does, unless
        another host answers at it.
      - The restored manager needs it until it has left and joined again, for which another manager has to be there. The
        role P(quorate.swarm.restore#role) does that.
    type: bool
    default: false
  interface:
    description: With O(lend_address), the interface. By default the one in whose subnet the address lies.
    type: str
  prefix:
    description: With O(lend_address), length of the prefix, by default that of the subnet.
    type: int
notes:
  - Only the managers whose addresses are in the archive are asked whether they live, and a host that does not answer at
    all is not proven dead. The role P(quorate.swarm.restore#role) also proves on the hosts themselves that their engines
    are stopped, and demands the name of every one that cannot be reached.
seealso:
  - module: quorate.swarm.swarm_backup
  - name: Restore from a backup
    description: The procedure in Docker's documentation.
    link: https://docs.docker.com/engine/swarm/admin_guide/#restore-from-a-backup
"""

EXAMPLES = r"""
- name: See whether the archive could be restored here
  quorate.swarm.swarm_restore:
    archive: /root/swarm_2jt0p6gmnx0cgpq3gm1vl9vvt_x1n8lbvdvhs6zbzmrs7sbk1gh_20260131T020304Z.tar.gz
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
  check_mode: true

- name: Restore a tar file of /var/lib/docker/swarm that somebody made by hand, over the state that is there
  quorate.swarm.swarm_restore:
    archive: /root/swarm-backup.tar.gz
    allow_missing_manifest: true
    replace_state: true
"""

RETURN = r"""
cluster_id: {description: ID of the restored swarm., returned: success, type: str}
node_id: {description: Node ID of the restored manager., returned: success, type: str}
address: {description: Address by which the swarm knows the restored manager., returned: success, type: str}
lent: {description: "Whether the host is lent that address for a while, or would be.", returned: success, type: bool}
autolock: {description: Whether the swarm is autolocked., returned: success, type: bool}
certificate_reissued:
  description: What became of a node certificate that had expired, or null when it had not.
  returned: success
  type: dict
  contains:
    expired: {description: When the archived certificate ended., type: str}
    expires: {description: When the new one ends., type: str}
point:
  description: The point in time that O(at) reaches, or null without O(at).
  returned: success
  type: dict
  contains:
    index: {description: Index of the last raft log entry that is restored., type: int}
    time: {description: Time of the last dated change that is restored., type: str}
    ambiguous:
      description:
        - Objects that are kept, but may already have been removed by the requested time.
        - Each has C(kind), C(name), the C(index) of its removal, and the C(earliest) and C(latest) time of that.
      type: list
      elements: dict
    clock_went_back: {description: Whether the requested time occurs again later in the log., type: bool}
    summary: {description: The same as lines of text., type: list, elements: str}
revoked_join_tokens:
  description:
    - The roles, V(manager) and V(worker), whose revoked join token becomes valid again.
    - Only rotations that the archive's log or the running manager of this host records are known.
  returned: success
  type: list
  elements: str
impact:
  description: What the restore does to services and standalone containers, as sentences.
  returned: success
  type: list
  elements: str
inventory:
  description: What came back, by kind (nodes, services, networks, secrets, configs), as names and IDs.
  returned: success, outside check mode
  type: dict
difference:
  description: What came back beyond the archived inventory, by kind. Something missing or older makes the restore fail.
  returned: success, outside check mode
  type: dict
quarantine:
  description: Where the old state directory is kept, or null when there was no state.
  returned: success, outside check mode
  type: str
peers:
  description: What answered at the addresses of the other archived managers.
  returned: success
  type: list
  elements: dict
  contains:
    address: {description: The address and port., type: str}
    state: {description: "V(closed), V(silent), V(alive), V(other) or V(unclear).", type: str}
    detail: {description: The cause in words., type: str}
managers:
  description: The managers that the archive knows, this one included.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: "Host name, or an empty text when the archive has no manifest.", type: str}
    address: {description: IP address in the raft store., type: str}
manifest:
  description: The manifest of the archive without its list of files; empty when it has none.
  returned: success
  type: dict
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
  description: Facts about the error. C(rolled_back) is V(true) when the old state was put back.
  returned: failure
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, ESCROW, UNLOCK_KEYS, WAIT
from ..module_utils.host.temporary_address import HOLD, Loan
from ..module_utils.module import Host, run
from ..module_utils.operations.recovery.force_new_cluster import WORKLOAD_OPTIONS
from ..module_utils.operations.recovery.restore import Restore

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "path", "required": True},
    "at": {"type": "str"},
    "replace_state": {"type": "bool", "default": False},
    "allow_other_cluster": {"type": "bool", "default": False},
    "allow_missing_manifest": {"type": "bool", "default": False},
    "allow_engine_downgrade": {"type": "bool", "default": False},
    "reissue_certificate": {"type": "str", "choices": ["auto", "never"], "default": "auto"},
    "lend_address": {"type": "bool", "default": False},
    "interface": {"type": "str"},
    "prefix": {"type": "int"},
}


def restore(host: Host) -> dict[str, t.Any]:
    host.daemon.claim()
    loan = Loan(
        host.run,
        host.addresses,
        host.state.path,
        interface=host.params["interface"],
        prefix=host.params["prefix"],
        hold=HOLD + host.params["dead_man_timeout"],
    )
    operation = Restore(host, loan if host.params["lend_address"] else None)
    try:
        result = {"changed": True, **operation.prepare()}
        return result if host.check else {**result, **operation.run()}
    finally:
        operation.cleanup()


def main() -> None:
    run(restore, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **WAIT, **DEAD_MAN, **WORKLOAD_OPTIONS, **ARGUMENTS})


if __name__ == "__main__":
    main()
