#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_restore
short_description: Restore a swarm from an archive
version_added: 0.1.0
description:
  - Makes this host the only manager of the archived swarm, with its services, networks, secrets and configs, its cluster
    ID, certificate authority and unlock key. Other nodes can then reconnect, or join with the new join tokens.
  - Verifies the archive completely, checks this host, and probes the other archived managers before it changes anything.
    A refusal lists all obstacles that it found.
  - If anything fails, the module rolls back and restarts the engine (see O(dead_man_timeout)).
  - Autolocked swarms are restored as well, which Docker's own procedure cannot do. They keep their unlock key.
  - An expired node certificate would keep the engine from starting, so it is reissued with the CA key in the archive.
    This is not possible with an external CA.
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
  - PyNaCl and crc32c, to open the raft store of the archive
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
      - Restore to a point in time before the backup. Give a time with its zone, such as V(2026-01-31 03:03 +01:00), a raft log index
        from M(quorate.swarm.swarm_history), or V(before secret/db-password) for the state just before that object was removed.
      - Swarm does not date removals. An object is kept unless it was certainly removed before that second, and RV(point) names
        the objects in doubt.
      - An archive reaches back to its oldest raft snapshot. An earlier point is refused, with the available range.
      - With autolock, the restored swarm uses the unlock key of that point in time.
    type: str
  replace_state:
    description:
      - Allow quarantining the swarm state of this host, which takes the host out of its current swarm.
      - The old state is kept in RV(quarantine).
    type: bool
    default: false
  allow_other_cluster:
    description: Allow O(replace_state) on a host whose state belongs to a different swarm.
    type: bool
    default: false
  allow_missing_manifest:
    description:
      - Allow an archive without manifest, such as a tar file, zip file or copied directory. Altered files and
        missing recent changes cannot be detected in such an archive.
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
  move_address:
    description:
      - Allow a host without the archived manager's address. The address is rewritten in the restored raft store, and the manager
        keeps its node ID. See O(advertise_address) for the new address.
      - Surviving workers do not know the new address. M(quorate.swarm.swarm_reconnect) tells them, and the role
        P(quorate.swarm.restore#role) does that.
    type: bool
    default: false
    version_added: 1.0.0
  lost_nodes:
    description:
      - IDs of archived nodes that cannot come back, for example because fresh hosts replace them. The workers get three
        minutes to reconnect, unless all of them are listed here or the swarm has no tasks.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  rotate_join_tokens:
    description:
      - Replace both join tokens before the manager admits a join, because the archived ones may have been revoked since.
    type: bool
    default: true
    version_added: 2.0.0
  remove_nodes:
    description:
      - IDs of archived nodes to remove. Their certificates are refused from the start. RV(nodes) has the IDs, also in check mode.
      - A replicated service with local data on such a node stays parked, unless O(allow_empty_volumes) is set.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  replaced_nodes:
    description:
      - IDs of archived nodes that other hosts will replace. Their certificates are refused from the start, but their entries
        stay, with the labels for those hosts.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  hostnames:
    description:
      - New host names for the nodes that hosts of other names replace, by node ID. Constraints on C(node.hostname) are changed
        too, and parked tasks wait for their data under the new name.
    type: dict
    default: {}
    version_added: 1.0.0
notes:
  - Only the manager addresses in the archive are probed, and an unreachable manager may still be running. The role
    P(quorate.swarm.restore#role) also verifies on each host that the engine is stopped, and requires unreachable managers
    to be declared lost.
seealso:
  - module: quorate.swarm.swarm_backup
  - name: Restore from a backup
    description: The procedure in Docker's documentation.
    link: https://docs.docker.com/engine/swarm/admin_guide/#restore-from-a-backup
"""

EXAMPLES = r"""
# Restore on one host only. Each host that runs a restore becomes the manager of a separate copy of the swarm.
- name: Check whether the archive could be restored here
  quorate.swarm.swarm_restore:
    archive: /root/swarm-archive.tar.gz
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
  check_mode: true
  run_once: true

- name: Restore on a replacement host that has another address
  quorate.swarm.swarm_restore:
    archive: /root/swarm-archive.tar.gz
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
    move_address: true
    advertise_address: "{{ swarm_advertise_address }}"
  run_once: true

- name: Restore a hand-made tar file of /var/lib/docker/swarm over the existing state
  quorate.swarm.swarm_restore:
    archive: /root/swarm-backup.tar.gz
    unlock_keys: ["{{ vault_swarm_unlock_key }}"]
    allow_missing_manifest: true
    replace_state: true
  run_once: true
"""

RETURN = r"""
cluster_id: {description: ID of the restored swarm., returned: success, type: str}
node_id: {description: Node ID of the restored manager., returned: success, type: str}
address: {description: Raft address of the restored manager., returned: success, type: str}
moved_from:
  description: The archived raft address if O(move_address) changes it, else null.
  returned: success
  type: str
autolock: {description: Whether the swarm is autolocked., returned: success, type: bool}
certificate_reissued:
  description: The replacement of an expired node certificate, or null if it had not expired.
  returned: success
  type: dict
  contains:
    expired: {description: When the archived certificate expired., type: str}
    expires: {description: When the new certificate expires., type: str}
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
    - The roles, V(manager) and V(worker), whose revoked join token becomes valid again. Empty with O(rotate_join_tokens).
    - Only rotations that the archive's log or the running manager of this host records are known.
  returned: success
  type: list
  elements: str
nodes:
  description: The nodes of the archive at the restored point in time, with those of O(remove_nodes).
  returned: success
  type: list
  elements: dict
  version_added: 2.0.0
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: Host name., type: str}
    role: {description: V(manager) or V(worker)., type: str}
    address: {description: IP address., type: str}
    data: {description: The volumes and bind mounts that services have on this node., type: list, elements: str}
guarded_mounts:
  description: For the source of each mount in the archive, whether parking keeps all its tasks from starting without the data.
  returned: success
  type: dict
  version_added: 1.2.0
incomplete_services:
  description: Names of the services that had no running task, a task that waited to run, or a crash loop when the archive was made.
  returned: success
  type: list
  elements: str
  version_added: 1.1.0
servers:
  description:
    - Names of the services that should run after the restore.
    - These are the services that were running and did not count as jobs, and the known servers that had exited with status 0.
  returned: success
  type: list
  elements: str
  version_added: 1.3.0
impact:
  description: What the restore does to services and standalone containers, as sentences.
  returned: success
  type: list
  elements: str
staying: {description: The sentence in RV(impact) for each task that stays with its data., returned: success, type: dict}
inventory:
  description: The restored objects, by kind (nodes, services, networks, secrets, configs), as names and IDs.
  returned: success, outside check mode
  type: dict
difference:
  description: Restored objects that are not in the archived inventory, by kind. A missing or older object fails the restore.
  returned: success, outside check mode
  type: dict
quarantine:
  description: Where the old state directory is kept. Null if there was none, or if it had the same raft entries as the archive.
  returned: success, outside check mode
  type: str
peers:
  description: Results of probing the addresses of the other archived managers.
  returned: success
  type: list
  elements: dict
  contains:
    address: {description: The address and port., type: str}
    state: {description: "V(closed), V(silent), V(alive), V(other) or V(unclear).", type: str}
    detail: {description: Explanation of the state., type: str}
managers:
  description: The managers in the archive, this one included.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: "Host name, or an empty string when the archive has no manifest.", type: str}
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
  description:
    - Details of the error. C(rolled_back) is V(true) if the previous state was restored.
    - With several obstacles, C(obstacles) has their messages. RV(error) and the other details are those of the first.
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
from ..module_utils.operations.recovery.restore import Restore
from ..module_utils.results.restore import RestoreResult

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "path", "required": True},
    "at": {"type": "str"},
    "replace_state": {"type": "bool", "default": False},
    "allow_other_cluster": {"type": "bool", "default": False},
    "allow_missing_manifest": {"type": "bool", "default": False},
    "allow_engine_downgrade": {"type": "bool", "default": False},
    "reissue_certificate": {"type": "str", "choices": ["auto", "never"], "default": "auto"},
    **ADDRESS_OPTIONS,
    "move_address": {"type": "bool", "default": False},
    "lost_nodes": {"type": "list", "elements": "str", "default": []},
    "rotate_join_tokens": {"type": "bool", "default": True, "no_log": False},
    "remove_nodes": {"type": "list", "elements": "str", "default": []},
    "replaced_nodes": {"type": "list", "elements": "str", "default": []},
    "hostnames": {"type": "dict", "default": {}},
}


def restore(host: Host) -> RestoreResult:
    host.daemon.claim()
    operation = Restore(host)
    try:
        checked = operation.prepare()
        return checked if host.check else operation.run()
    finally:
        operation.cleanup()


def main() -> None:
    run(restore, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **WAIT, **DEAD_MAN, **WORKLOAD_OPTIONS, **ARGUMENTS})


if __name__ == "__main__":
    main()
