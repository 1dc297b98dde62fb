#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_archive_copy
short_description: Copy an archive of Docker Swarm state to this host, and keep it in a directory or a restic repository
version_added: 0.1.0
description:
  - Brings an archive from the controller to this host, keeps it in a directory or a restic repository, reads all of it back and
    compares the checksums. Then it removes older archives of the same swarm there, as the O(keep_last) options say.
  - An archive that is there already is read back and not written again.
  - Without any place to keep it, the archive is brought to a temporary folder of this host, decrypted if it has to be.
extends_documentation_fragment:
  - quorate.swarm.place
  - quorate.swarm.attributes
attributes:
  check_mode:
    details:
      - The archive need not exist yet. What would be removed is not predicted.
options:
  archive:
    description: The archive, on the controller.
    type: path
    required: true
  remote_src:
    description: Whether the archive is on this host, and not on the controller.
    type: bool
    default: false
  age_identity:
    description:
      - File on the controller with the identity of age, or an ssh key, for an archive that is not kept and whose name ends in
        C(.age). The host does not get it.
    type: path
  place:
    description: Number of an entry of the variable C(swarm_copies), which names the place instead of these options. The first is 0.
    type: int
  checksum:
    description: The SHA-256 that the archive has to have, in hexadecimal digits.
    type: str
  initialize:
    description: Make the repository when it is not there. By default that is an error, because a disk may not be mounted.
    type: bool
    default: false
  keep_last:
    description: Keep so many of the newest archives of this swarm. Without any O(keep_last) and so on, all are kept.
    type: int
  keep_hourly:
    description: Keep the newest archive of so many hours that have any.
    type: int
  keep_daily:
    description: Keep the newest archive of so many days that have any.
    type: int
  keep_weekly:
    description: Keep the newest archive of so many weeks that have any.
    type: int
  keep_monthly:
    description: Keep the newest archive of so many months that have any.
    type: int
seealso:
  - module: quorate.swarm.swarm_archive_fetch
  - module: quorate.swarm.swarm_backup
"""

EXAMPLES = r"""
- name: Keep the archive that was just made on a REST server
  quorate.swarm.swarm_archive_copy:
    archive: "{{ backup.archive }}"
    remote_src: true
    checksum: "{{ backup.checksum }}"
    repository_file: /etc/quorate/repository
    password_file: /etc/quorate/password
    keep_daily: 7
    keep_monthly: 12

- name: Keep an archive of the controller on a storage host
  quorate.swarm.swarm_archive_copy:
    archive: /srv/swarm-backups/swarm_2jt0p6gmnx0cgpq3gm1vl9vvt_x1n8lbvdvhs6zbzmrs7sbk1gh_20260131T020304Z.tar.gz
    directory: /srv/swarm-backups
  delegate_to: store1
"""

RETURN = r"""
checksum: {description: SHA-256 of what was read back., returned: "when it is kept, but not in check mode", type: str}
removed: {description: Names of the archives that were removed., returned: when it is kept, type: list, elements: str}
path: {description: Where the archive is on this host., returned: when it is not kept, type: str}
folder:
  description: The temporary folder in which it is. Remove it when the archive is not needed any more. Empty when it was there before.
  returned: when it is not kept
  type: str
"""

import os
import typing as t
from pathlib import Path

from ..module_utils.archive.places import ONE_PLACE, PLACE_ARGUMENTS, place_of
from ..module_utils.archive.retention import KEEP
from ..module_utils.host.files import remove_leftovers, told_as
from ..module_utils.module import Host, run
from ..module_utils.operations.backups.store_archive import store_archive
from ..module_utils.results.archive_copy import ArchiveCopyResult

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "path", "required": True},
    # These are for the action plugin.
    "remote_src": {"type": "bool", "default": False},
    "age_identity": {"type": "path"},
    "place": {"type": "int"},
    "checksum": {"type": "str"},
    "initialize": {"type": "bool", "default": False},
    **{name: {"type": "int"} for name in KEEP},
}


def copy(host: Host) -> ArchiveCopyResult:
    params, archive = host.params, Path(host.params["archive"])
    with told_as(f"copy {archive.name}"):
        if not any(params[option] for option in ONE_PLACE[0]):
            remove_leftovers(archive.parent)  # the action plugin has brought it, and says where it is
            return ArchiveCopyResult()
        return store_archive(host, place_of(params, os.environ), archive)


def main() -> None:
    run(copy, {**PLACE_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_PLACE)


if __name__ == "__main__":
    main()
