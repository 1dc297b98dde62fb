#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_restic_fetch
short_description: Deprecated. Use the module swarm_archive_fetch
version_added: 0.1.0
description:
  - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_archive_fetch) instead.
  - Lists the archives that M(quorate.swarm.swarm_restic_archive) stored, and writes one of them to this host.
extends_documentation_fragment:
  - quorate.swarm.restic
  - quorate.swarm.restic.repository
  - quorate.swarm.attributes
attributes:
  diff_mode:
    support: full
options:
  archive:
    description:
      - File name of the archive. By default the newest one.
    type: str
  cluster_id:
    description: Cluster ID of the swarm, where the repository has archives of several.
    type: str
    default: ""
  dest:
    description:
      - Directory on this host to which the archive is written, with mode V(0600). It must exist.
      - Without it, the archives are only listed.
    type: path
seealso:
  - module: quorate.swarm.swarm_restic_archive
  - module: quorate.swarm.swarm_backup_info
"""

EXAMPLES = r"""
- name: Fetch the newest archive
  quorate.swarm.swarm_restic_fetch:
    repository_file: /etc/quorate/repository
    password_file: /etc/quorate/password
    dest: /root/restore
  register: fetched

- name: Test-restore the archive
  quorate.swarm.swarm_backup_info:
    archive: "{{ fetched.path }}"
    level: boot
"""

RETURN = r"""
archives:
  description: The archives in the repository, newest first.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: File name of the archive.
      type: str
    created:
      description: Creation time, from the file name.
      type: str
    snapshot:
      description: ID of its snapshot.
      type: str
path:
  description: The archive on this host, or null when none was asked for.
  returned: success
  type: str
checksum:
  description: SHA-256 of the archive.
  returned: success, when it was read
  type: str
error:
  description: Kind of the error, such as V(copy_failed).
  returned: failure
  type: str
error_details:
  description: Facts about the error.
  returned: failure
  type: dict
"""

import typing as t
from pathlib import Path

from ..module_utils.archive.manifest import cluster_of_name, time_of_name
from ..module_utils.archive.restic import Restic
from ..module_utils.archive.restic_options import ONE_REPOSITORY, RESTIC_ARGUMENTS, repository_of
from ..module_utils.errors import CopyFailed
from ..module_utils.host.files import write_atomically
from ..module_utils.module import Host, run
from ..module_utils.results.restic_fetch import ResticArchive, ResticFetchResult

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "str"},
    "cluster_id": {"type": "str", "default": ""},
    "dest": {"type": "path"},
}


def write(host: Host, restic: Restic, target: Path, archives: list[ResticArchive]) -> ResticFetchResult:
    """Write the archive with the name of the target, unless the target has that content already."""
    before = host.module.sha256(str(target)) or ""
    checksum = restic.read(target.name) if before else ""
    changed = not before or before != checksum
    if changed and not host.check:
        try:
            with write_atomically(target) as file:
                checksum = restic.read(target.name, file)
        except OSError as error:
            raise CopyFailed(f"write {target}", str(error), "Free some space or correct dest") from error
    diff = {"before": before, "after": checksum or "present"}
    return ResticFetchResult(changed=changed, archives=archives, path=str(target), checksum=checksum or None, diff=diff)


def fetch(host: Host) -> ResticFetchResult:
    host.warn("quorate.swarm.swarm_restic_fetch is deprecated. Use quorate.swarm.swarm_archive_fetch instead.")
    restic = repository_of(host.params)
    wanted = host.params["archive"]
    listed = restic.all_archives() if host.params["dest"] and not wanted else restic.archives()
    names = [name for name in listed if host.params["cluster_id"] in ("", cluster_of_name(name))]
    archives = [
        ResticArchive(name, time_of_name(name), snapshot) for name in names for snapshot in restic.snapshots_of(name)
    ]
    if not host.params["dest"]:
        return ResticFetchResult(changed=False, archives=archives, path=None)
    if not names or (wanted and wanted not in names):
        raise CopyFailed(
            f"fetch {wanted or 'the newest archive'} from the restic repository",
            f"it has {', '.join(names[:5]) or 'no archives'}",
            "Correct archive or cluster_id",
        )
    if not wanted and len(set(map(cluster_of_name, names))) > 1:
        host.warn(f"The repository has archives of several swarms; the newest is {names[0]}. Set cluster_id to choose.")
    return write(host, restic, Path(host.params["dest"], wanted or names[0]), archives)


def main() -> None:
    run(fetch, {**RESTIC_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_REPOSITORY)


if __name__ == "__main__":
    main()
