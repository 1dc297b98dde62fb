#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_restic_archive
short_description: Deprecated. Use the module swarm_archive_copy
version_added: 0.1.0
description:
  - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_archive_copy) instead.
  - Stores an archive in a restic repository, reads all of it back and compares the checksums, and then forgets older
    archives of the same swarm that were stored with the same retention options.
  - An archive that is already in the repository is verified, but not stored again.
extends_documentation_fragment:
  - quorate.swarm.restic
  - quorate.swarm.restic.repository
  - quorate.swarm.place.storing
  - quorate.swarm.attributes
attributes:
  check_mode:
    details:
      - The repository is opened. The archive need not exist yet. What would be forgotten is not predicted.
  diff_mode:
    support: full
options:
  archive:
    description:
      - The archive, on this host, under the name that M(quorate.swarm.swarm_backup) gave it.
    type: path
    required: true
  prune:
    description: Free the space of forgotten snapshots. If disabled, run C(restic prune) periodically.
    type: bool
    default: true
seealso:
  - module: quorate.swarm.swarm_restic_fetch
  - module: quorate.swarm.swarm_backup
"""

EXAMPLES = r"""
- name: Store the archive on a REST server
  quorate.swarm.swarm_restic_archive:
    archive: "{{ backup.archive }}"
    checksum: "{{ backup.checksum }}"
    repository_file: /etc/quorate/repository
    password_file: /etc/quorate/password
    keep_daily: 7
    keep_monthly: 12

- name: Store the archive in a bucket
  quorate.swarm.swarm_restic_archive:
    archive: "{{ backup.archive }}"
    repository: s3:https://s3.example.org/swarm-backups
    password: "{{ vault_restic_password }}"
    environment:
      AWS_ACCESS_KEY_ID: "{{ vault_access_key_id }}"
      AWS_SECRET_ACCESS_KEY: "{{ vault_secret_access_key }}"
"""

RETURN = r"""
snapshot:
  description: ID of the snapshot with the archive. Empty in check mode, when it is not stored yet.
  returned: success
  type: str
checksum:
  description: SHA-256 of the stored copy.
  returned: success, but not in check mode
  type: str
size:
  description: Bytes that were read back.
  returned: success, but not in check mode
  type: int
forgotten:
  description: IDs of the snapshots that were forgotten.
  returned: success
  type: list
  elements: str
error:
  description: Kind of the error, such as V(copy_failed) or V(refused).
  returned: failure
  type: str
error_details:
  description: Facts about the error.
  returned: failure
  type: dict
"""

import typing as t
from pathlib import Path

from ..module_utils.archive.restic_options import ONE_REPOSITORY, RESTIC_ARGUMENTS, repository_of
from ..module_utils.archive.retention import KEEP, describe_other_series
from ..module_utils.host.files import translate_os_errors
from ..module_utils.module import Host, run
from ..module_utils.operations.backups.store_archive import store_archive
from ..module_utils.results.restic_archive import ResticArchiveResult

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "path", "required": True},
    "checksum": {"type": "str"},
    "initialize": {"type": "bool", "default": False},
    **{name: {"type": "int"} for name in KEEP},
    "prune": {"type": "bool", "default": True},
}


def store(host: Host) -> ResticArchiveResult:
    host.warn("quorate.swarm.swarm_restic_archive is deprecated. Use quorate.swarm.swarm_archive_copy instead.")
    restic = repository_of(host.params, prune=host.params["prune"])
    archive = Path(host.params["archive"])
    with translate_os_errors(f"store {archive}"):
        result = store_archive(host, restic, archive)
        size = None if host.check else archive.stat().st_size
    if result.other_series:
        remedy = "To prune them too, use quorate.swarm.swarm_archive_copy with prune_all_series"
        host.warn(f"In this repository, {describe_other_series(result.other_series)}. {remedy}.")
    snapshots = restic.snapshots_of(archive.name)
    was_there = snapshots and archive.name not in restic.stored
    return ResticArchiveResult(
        changed=result.changed,
        snapshot=snapshots[-1] if snapshots else "",
        forgotten=[snapshot for name in result.removed or () for snapshot in restic.snapshots_of(name)],
        checksum=result.checksum,
        size=size,
        diff={"before": archive.name if was_there else "", "after": archive.name},
    )


def main() -> None:
    run(store, {**RESTIC_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_REPOSITORY)


if __name__ == "__main__":
    main()
