#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_backup_info
short_description: List and verify archives of Docker Swarm state
version_added: 0.1.0
description:
  - Lists the archives in a directory, newest first, with what their manifests say, and verifies them as far as O(level)
    says.
  - It needs no running swarm. No value of a secret or config is read.
  - The connection options have no effect. They are accepted so that C(module_defaults) can set them for the whole action group.
extends_documentation_fragment:
  - quorate.swarm.daemon
  - quorate.swarm.docker
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.wait
  - quorate.swarm.attributes
options:
  directory:
    description: Directory with the archives.
    type: path
    default: /var/backups/quorate-swarm
  archive:
    description:
      - One archive to look at, instead of all in O(directory).
      - From the level V(files) on, it may be a backup made by hand, without a manifest. That is a tar file, a zip file or a copy of a state directory.
    type: path
  newest:
    description: Look at so many of the newest archives in O(directory) only.
    type: int
  level:
    description:
      - How much to verify. Each level includes those before it.
      - V(manifest) reads the manifest.
      - V(files) reads everything, and compares every file with the manifest.
      - V(raft) extracts the archive into a private temporary folder, and checks the certificates, the keys and every record of
        the raft store. An archive of an autolocked swarm needs its unlock key from here on.
      - V(boot) lets the swarm come back from the archive, in a private engine without a network, which runs none of its tasks and
        leaves nothing behind. It takes half a minute for each archive, root, and the programs of a Docker Engine.
    type: str
    choices: [manifest, files, raft, boot]
    default: files
  engine_packages:
    description:
      - At the level V(boot), start another engine than that of this host, from these packages. They have versions, as
        M(quorate.swarm.swarm_info) returns them in C(packages.available).
      - The package manager fetches them. They are unpacked in the folder of the drill, never installed, and removed with it.
    type: list
    elements: str
    default: []
  at:
    description:
      - Look at the swarm as it was then, from the level V(raft) on. A time with its zone, such as V(2026-01-31 03:03 +01:00), V(before
        secret/db-password), which is right before that was removed, or the index of an entry of the raft log, as
        M(quorate.swarm.swarm_history) returns it.
      - An archive reaches back to its oldest raft snapshot.
    type: str
  wait_timeout:
    description: At the level V(boot), seconds to wait until the engine has loaded the state, and again until it leads.
requirements:
  - cryptography and PyNaCl, for the levels V(raft) and V(boot)
  - the Docker SDK for Python, and the programs C(dockerd), C(containerd), C(ip) and C(unshare), for the level V(boot)
seealso:
  - module: quorate.swarm.swarm_backup
  - module: quorate.swarm.swarm_restore
"""

EXAMPLES = r"""
- name: Prove that the archives of this host hold swarms that can be restored
  quorate.swarm.swarm_backup_info:
    level: raft
    unlock_keys: "{{ vault_swarm_unlock_keys }}"
  register: backups

- name: Fail when the newest archive is not good
  ansible.builtin.assert:
    that: backups.archives[0].good
    fail_msg: "{{ backups.archives[0].path }}: {{ backups.archives[0].problem }}"

- name: Prove that the swarm comes back from an archive
  quorate.swarm.swarm_backup_info:
    archive: /srv/swarm-backups/swarm_2jt0p6gmnx0cgpq3gm1vl9vvt_x1n8lbvdvhs6zbzmrs7sbk1gh_20260131T020304Z.tar.gz
    level: boot
    unlock_keys: "{{ vault_swarm_unlock_keys }}"
  register: drill
  failed_when: not drill.archives[0].good

- name: Prove that a newer engine takes the state of this swarm, before any is upgraded
  quorate.swarm.swarm_backup_info:
    newest: 1
    level: boot
    engine_packages: ["docker-ce=5:29.10.0-1~debian.12~bookworm"]
    unlock_keys: "{{ vault_swarm_unlock_keys }}"
"""

RETURN = r"""
directory:
  description: The directory that was listed, or null when O(archive) was given.
  returned: success
  type: str
archives:
  description:
    - The archives, newest first. One that cannot be read is listed with its problem.
    - What a level finds beyond the manifest is only there for good archives.
  returned: success
  type: list
  elements: dict
  contains:
    path: {description: Path of the archive., type: str}
    size: {description: Size in bytes., type: int}
    good: {description: Whether it passed O(level)., type: bool}
    problem: {description: "What is wrong with it, or null.", type: str}
    error: {description: "Kind of the problem, such as V(bad_archive) or V(wrong_key), or null.", type: str}
    manifest:
      description:
        - Its manifest without the list of files, or null when it cannot be read. Only at the level V(raft) an archive without
          one has what its state directory says instead.
      type: dict
    unknown:
      description: What cannot be known of an archive without a manifest. Not at the level V(manifest).
      type: list
      elements: str
    inventory:
      description:
        - What the swarm in it consists of, by kind (nodes, services, networks, secrets, configs), as names, IDs and
          versions, and the size of each secret and config in bytes. Only at the level V(raft).
        - If the swarm has cluster (CSI) volumes, they are listed under C(volumes).
      type: dict
    managers:
      description: The members of its raft group, as C(id) and C(address). Only at the level V(raft).
      type: list
      elements: dict
    uncommitted:
      description:
        - Changes that a restore loses, because the raft store does not say that they were committed, as C(action), C(kind), C(id),
          C(name) and C(version). Only at the level V(raft).
      type: list
      elements: dict
    unlock_key_is_current:
      description:
        - Whether the unlock key that opens it is the one that the swarm in it names; null without autolock. Only at the level
          V(raft).
      type: bool
    restorable_until:
      description: When no engine can be made to start from it any more. Only at the level V(raft).
      type: str
    warnings:
      description:
        - Signs of earlier damage, an expired node certificate, and what a restore needs besides the archive (an external CA, the
          data of cluster volumes). Only at the level V(raft).
        - From the level V(files) on, the files outside the state directory, which are ignored.
      type: list
      elements: str
    point:
      description: The point in time that O(at) reaches, see RV(quorate.swarm.swarm_restore#module:point).
      returned: with O(at)
      type: dict
    boot:
      description: What came back. Only at the level V(boot).
      type: dict
      contains:
        engine_version: {description: Version of the engine that started from the archive., type: str}
        cluster_id: {description: Cluster ID of the swarm., type: str}
        node_id: {description: Node ID of its manager., type: str}
        address: {description: Address by which the swarm knows that manager., type: str}
        autolock: {description: Whether the swarm is autolocked., type: bool}
        key: {description: "V(proven) when the restarted engine took this key and no other, V(not_needed) without autolock.", type: str}
        inventory: {description: "What came back, by kind (nodes, services, networks, secrets, configs).", type: dict}
        difference: {description: "What came back beyond the archived inventory, by kind.", type: dict}
        containers: {description: How many containers the private engine had. Always 0 for a good archive., type: int}
        certificate_reissued:
          description: C(expired) and C(expires) of a node certificate that was issued again, or null.
          type: dict
        steps: {description: "The steps that were taken, as C(step) and C(seconds).", type: list, elements: dict}
"""

import functools
import typing as t
from pathlib import Path

from ..module_utils.archive.listing import describe, list_archives
from ..module_utils.argspec import DAEMON, DOCKER, ESCROW, UNLOCK_KEYS, WAIT
from ..module_utils.engine.private import require_programs
from ..module_utils.host.data_root import state_directory
from ..module_utils.host.packages import package_manager
from ..module_utils.module import Host, run
from ..module_utils.operations.backups import check
from ..module_utils.results.backup_info import BackupInfo
from ..module_utils.state.directory import StateDir
from ..module_utils.state.node_keys import parse_unlock_keys

ARGUMENTS: dict[str, t.Any] = {
    "directory": {"type": "path", "default": "/var/backups/quorate-swarm"},
    "archive": {"type": "path"},
    "newest": {"type": "int"},
    "at": {"type": "str"},
    "level": {"type": "str", "choices": list(check.LEVELS), "default": "files"},
    "engine_packages": {"type": "list", "elements": "str", "default": []},
}


def inspect(host: Host) -> BackupInfo:
    params, archive = host.params, host.params["archive"]
    how: dict[str, t.Any] = {"unlock_keys": parse_unlock_keys(params["unlock_keys"]), "at": params["at"]}
    verify: check.Verify | None = None
    if params["level"] == "boot":
        require_programs()
        place = StateDir(state_directory(params, None, host.daemon.definition))
        if params["engine_packages"]:
            how["unpack"] = functools.partial(package_manager(host.run).unpack, params["engine_packages"])
        verify = functools.partial(check.boot, **how, place=place, wait_timeout=params["wait_timeout"])
    elif params["level"] != "manifest":
        folder = Path(host.module.tmpdir)
        verify = functools.partial(check.contents_of, **how, level=params["level"], folder=folder)
    listed = [describe(Path(archive))] if archive else list_archives(Path(params["directory"]))[: params["newest"]]
    entries = [check.entry_of(entry, verify, allow_foreign=bool(archive)) for entry in listed]
    return BackupInfo(archives=entries, directory=None if archive else params["directory"])


def main() -> None:
    run(inspect, {**DAEMON, **DOCKER, **ESCROW, **UNLOCK_KEYS, **WAIT, **ARGUMENTS})


if __name__ == "__main__":
    main()
