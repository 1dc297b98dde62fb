#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_backup_info
short_description: List and verify archives
version_added: 0.1.0
description:
  - Lists the archives in a directory with their manifests, newest first, and verifies them to the given O(level).
  - Needs no running swarm, and does not read the values of secrets or configs.
  - The connection options have no effect. They are accepted so that C(module_defaults) can set them for the whole
    action group.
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
      - A single archive to inspect instead of those in O(directory).
      - At level V(files) and above, this may be a hand-made backup without a manifest (a tar file, a zip file or a
        state directory).
    type: path
  newest:
    description: Inspect only this many of the newest archives in O(directory).
    type: int
  level:
    description:
      - Depth of the verification. Each level includes the previous ones.
      - V(manifest) reads the manifest.
      - V(files) reads the whole archive and compares every file with the manifest.
      - V(raft) extracts the archive into a private temporary directory and checks the certificates, the keys and
        every record of the raft store. At this level and above, an autolocked swarm's archive needs its unlock key.
      - V(boot) test-restores the archive in an isolated engine that has no network, runs no tasks and leaves nothing
        behind. It takes about 30 seconds per archive, and requires root and the Docker Engine binaries.
    type: str
    choices: [manifest, files, raft, boot]
    default: files
  engine_packages:
    description:
      - At level V(boot), run the engine from these packages instead of the installed one. Include the versions, as
        M(quorate.swarm.swarm_info) returns them in C(packages.available).
      - The package manager downloads them. They are unpacked into the test's temporary directory and removed with
        it, never installed.
    type: list
    elements: str
    default: []
  at:
    description:
      - Inspect the swarm at this point in time, at level V(raft) and above.
      - Accepts a time with a time zone such as V(2026-01-31 03:03 +01:00), V(before secret/db-password) for the state
        just before that object was removed, or a raft log index from M(quorate.swarm.swarm_history).
      - The earliest available point is the archive's oldest raft snapshot.
    type: str
  read_specs:
    description: At level V(raft) and above, also return RV(archives[].specs).
    type: bool
    default: false
    version_added: 1.1.0
  wait_timeout:
    description:
      - At level V(boot), seconds to wait for the engine to load the state, and again for it to become the leader.
requirements:
  - cryptography, PyNaCl and crc32c, for the levels V(raft) and V(boot)
  - the Docker SDK for Python, and the programs C(dockerd), C(containerd), C(ip) and C(unshare), for the level V(boot)
seealso:
  - module: quorate.swarm.swarm_backup
  - module: quorate.swarm.swarm_restore
"""

EXAMPLES = r"""
- name: Verify the raft store of every archive on this host
  quorate.swarm.swarm_backup_info:
    level: raft
    unlock_keys: "{{ vault_swarm_unlock_keys }}"
  register: backups

- name: Fail when the newest archive is not good
  ansible.builtin.assert:
    that: backups.archives[0].good
    fail_msg: "{{ backups.archives[0].path }}: {{ backups.archives[0].problem }}"

- name: Test-restore an archive
  quorate.swarm.swarm_backup_info:
    archive: "{{ backups.archives[0].path }}"
    level: boot
    unlock_keys: "{{ vault_swarm_unlock_keys }}"
  register: test_restore
  failed_when: not test_restore.archives[0].good

- name: Test a newer engine against the swarm state before an upgrade
  quorate.swarm.swarm_backup_info:
    newest: 1
    level: boot
    engine_packages: ["{{ new_engine_package }}"] # such as docker-ce=5:29.10.0-1~debian.12~bookworm
    unlock_keys: "{{ vault_swarm_unlock_keys }}"
  register: test_upgrade
  failed_when: not test_upgrade.archives[0].good
  run_once: true
"""

RETURN = r"""
encrypted:
  description:
    - Names of the archives in O(directory) that are encrypted with a password, newest first.
    - The controller adds the newest good one of each swarm to RV(archives), and any newer ones. It opens them with the
      variable C(swarm_backup_password), and verifies them at most at the level V(files).
  returned: if there are any
  type: list
  elements: str
  version_added: 2.0.0
directory:
  description: The directory that was listed, or null when O(archive) was given.
  returned: success
  type: str
archives:
  description:
    - The archives, newest first. An unreadable archive is listed with its problem.
    - Details beyond the manifest are returned for good archives only.
  returned: success
  type: list
  elements: dict
  contains:
    path: {description: Path of the archive., type: str}
    size: {description: Size in bytes., type: int}
    good: {description: Whether it passed O(level)., type: bool}
    problem: {description: "Why the verification failed, or null.", type: str}
    error: {description: "Kind of the problem, such as V(bad_archive) or V(wrong_key), or null.", type: str}
    manifest:
      description:
        - The manifest without its list of files, or null if it is unreadable. For a hand-made backup, it is derived
          from the state directory at level V(raft) and above.
      type: dict
    unknown:
      description: The facts that cannot be determined without a manifest. Not at level V(manifest).
      type: list
      elements: str
    inventory:
      description:
        - The swarm's objects by kind (nodes, services, networks, secrets, configs), with names, IDs, versions, and
          the size of each secret and config in bytes. Only at level V(raft) and above.
        - Cluster (CSI) volumes, if any, are listed under C(volumes).
      type: dict
    managers:
      description: The members of its raft group, as C(id) and C(address). Only at level V(raft) and above.
      type: list
      elements: dict
    uncommitted:
      description:
        - Changes that a restore loses because the raft store does not record them as committed, with C(action),
          C(kind), C(id), C(name) and C(version). Only at level V(raft) and above.
      type: list
      elements: dict
    unlock_key_is_current:
      description:
        - Whether the key that opens the archive is the unlock key recorded in its raft store. Null without autolock.
          Only at level V(raft) and above.
      type: bool
    recorded_key_fingerprints:
      description:
        - Fingerprint of the unlock key in the raft store, which a restored swarm gets. There are several if a rotation is
          uncommitted, and none without autolock. Only at level V(raft) and above.
      type: list
      elements: str
      version_added: 1.2.0
    restorable_until:
      description: The time after which the archive can no longer be restored. Only at level V(raft) and above.
      type: str
    warnings:
      description:
        - Signs of earlier damage, an expired node certificate, and what a restore needs besides the archive (an external CA, the
          data of cluster volumes). Only at level V(raft) and above.
        - From the level V(files) on, the files outside the state directory, which are ignored.
      type: list
      elements: str
    point:
      description: The point in time that O(at) reaches, see RV(quorate.swarm.swarm_restore#module:point).
      returned: with O(at)
      type: dict
    specs:
      description: The parts of the specs of nodes and services that a restore needs for its plan.
      returned: with O(read_specs)
      type: dict
      version_added: 1.1.0
      contains:
        nodes:
          description: The nodes, with C(id), C(version), C(hostname), C(state), C(availability) and C(labels).
          type: list
          elements: dict
        data_environments:
          description:
            - For each service, by name, the variables that say where its data is, such as C(PGDATA). No other
              variable is returned.
          type: dict
        servers:
          description: Names of the services that should run after a restore, as M(quorate.swarm.swarm_restore) returns them.
          type: list
          elements: str
          version_added: 1.3.0
    boot:
      description: Result of the test restore. Only at level V(boot).
      type: dict
      contains:
        engine_version: {description: Version of the engine that started from the archive., type: str}
        cluster_id: {description: Cluster ID of the swarm., type: str}
        node_id: {description: Node ID of its manager., type: str}
        address: {description: "That manager's address in the swarm.", type: str}
        autolock: {description: Whether the swarm is autolocked., type: bool}
        key:
          description:
            - V(proven) if the restarted engine accepted only the right key, V(not_needed) if the restored swarm has no autolock.
            - C(autolock) in the manifest says whether opening the archive needs a key.
          type: str
        inventory: {description: "The restored objects by kind (nodes, services, networks, secrets, configs).", type: dict}
        difference: {description: "Restored objects that are not in the archived inventory, by kind.", type: dict}
        containers: {description: "Number of containers in the isolated engine. Always 0 for a good archive.", type: int}
        certificate_reissued:
          description: C(expired) and C(expires) if the node certificate was reissued, otherwise null.
          type: dict
        steps: {description: "The steps that were taken, as C(step) and C(seconds).", type: list, elements: dict}
"""

import functools
import typing as t
from pathlib import Path

from ..module_utils.archive.listing import archives_with_password, describe, list_archives
from ..module_utils.argspec import DAEMON, DOCKER, ESCROW, UNLOCK_KEYS, WAIT
from ..module_utils.engine.private import require_programs
from ..module_utils.host.data_root import state_directory
from ..module_utils.host.software.packages import package_manager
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
    "read_specs": {"type": "bool", "default": False},
    "level": {"type": "str", "choices": list(check.LEVELS), "default": "files"},
    "engine_packages": {"type": "list", "elements": "str", "default": []},
}


def inspect(host: Host) -> BackupInfo:
    params = host.params
    archive = host.params["archive"]
    check_options: dict[str, t.Any] = {
        "unlock_keys": parse_unlock_keys(params["unlock_keys"]),
        "at": params["at"],
        "read_specs": params["read_specs"],
    }
    verify: check.Verify | None = None
    if params["level"] == "boot":
        require_programs()
        place = StateDir(state_directory(params, None, host.daemon.definition))
        if params["engine_packages"]:
            check_options["unpack"] = functools.partial(package_manager(host.run).unpack, params["engine_packages"])
        verify = functools.partial(check.boot, **check_options, place=place, wait_timeout=params["wait_timeout"])
    elif params["level"] != "manifest":
        folder = Path(host.module.tmpdir)
        verify = functools.partial(check.contents_of, **check_options, level=params["level"], folder=folder)
    listed = [describe(Path(archive))] if archive else list_archives(Path(params["directory"]))[: params["newest"]]
    entries = [check.entry_of(entry, verify, allow_foreign=bool(archive)) for entry in listed]
    if archive:
        return BackupInfo(archives=entries, directory=None)
    encrypted = archives_with_password(Path(params["directory"]))
    return BackupInfo(archives=entries, directory=params["directory"], encrypted=encrypted or None)


def main() -> None:
    run(inspect, {**DAEMON, **DOCKER, **ESCROW, **UNLOCK_KEYS, **WAIT, **ARGUMENTS})


if __name__ == "__main__":
    main()
