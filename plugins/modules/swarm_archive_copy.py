#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_archive_copy
short_description: Store an archive, and apply retention
version_added: 0.1.0
description:
  - Transfers an archive from the controller to this host, stores it in a directory or a restic repository, reads it
    back and compares the checksums. Then applies O(keep_last) and the other retention options to those archives of
    that swarm that were stored with the same options.
  - For a directory, the controller first encrypts the archive with the variable C(swarm_backup_password), as
    C(NAME.age), unless it is encrypted already or stays on its host (O(remote_src)). It also encrypts the swarm's earlier
    archives there anew if they have one of C(swarm_backup_former_passwords).
  - An archive that is already stored is verified, but not written again.
  - Without a destination, the archive is transferred to a temporary directory on this host, and decrypted if
    necessary.
extends_documentation_fragment:
  - quorate.swarm.place
  - quorate.swarm.restic
  - quorate.swarm.place.storing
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
      - File on the controller with the age identity or SSH key that decrypts an archive for recipients.
        Used only without a destination, and never sent to the host.
    type: path
  encrypt:
    description: Set it to V(false) to store a plain archive in O(directory), if that storage is encrypted anyway.
    type: bool
    default: true
    version_added: 2.0.0
  same_password:
    description: Internal. Names of archives in O(directory) that the controller has found to have the same password.
    type: list
    elements: str
    version_added: 2.0.0
  place:
    description:
      - Take the destination from this entry of C(swarm_copies), counted from 0, instead of from the options.
    type: int
  sheet:
    description:
      - The recovery sheet to store with a new archive. It becomes C(RECOVERY-CLUSTER_ID.txt) in a directory, and
        a file with the archive's name and the ending C(.txt) in a snapshot.
      - The key C(text) has its content.
    type: dict
    version_added: 1.1.0
  sheet_facts:
    description: Internal. The facts of the swarm from which O(sheet) is written for P(quorate.swarm.backup#role).
    type: dict
    version_added: 1.1.0
  prune_all_series:
    description:
      - Apply the retention options also to archives that were stored under other rules, or without any.
      - Defaults to the variable C(swarm_prune_all_series).
    type: bool
    default: false
    version_added: 1.1.0
requirements:
  - pyrage on the controller, for archives with a password
seealso:
  - module: quorate.swarm.swarm_archive_fetch
  - module: quorate.swarm.swarm_backup
"""

EXAMPLES = r"""
- name: Store the new archive on a REST server
  quorate.swarm.swarm_archive_copy:
    archive: "{{ backup.archive }}"
    remote_src: true
    checksum: "{{ backup.checksum }}"
    repository_file: /etc/quorate/repository
    password_file: /etc/quorate/password
    keep_daily: 7
    keep_monthly: 12

- name: Copy an archive from the controller to a storage host
  quorate.swarm.swarm_archive_copy:
    archive: /srv/swarm-backups/swarm_2jt0p6gmnx0cgpq3gm1vl9vvt_x1n8lbvdvhs6zbzmrs7sbk1gh_20260131T020304Z.tar.gz
    directory: /srv/swarm-backups
  delegate_to: store1
"""

RETURN = r"""
checksum: {description: "SHA-256 of the stored archive.", returned: "with a destination, but not in check mode", type: str}
removed: {description: Names of the archives that were removed., returned: with a destination, type: list, elements: str}
other_series:
  description:
    - The number of archives that retention left alone because they were stored under other rules, by the name of
      those rules. V(unrecorded) stands for archives of releases before 1.1.0.
  returned: with a destination, but not in check mode
  type: dict
  sample: {last8-hourly24-daily7: 34}
  version_added: 1.1.0
password_groups:
  description: Internal. The swarm's archives that have a password. Those of one inner list are known to have the same.
  returned: if O(directory) has any
  type: list
  elements: list
  version_added: 2.0.0
reencrypted:
  description: Names of the archives that had a former password, and now have the current one.
  returned: with C(swarm_backup_former_passwords) and O(directory), but not in check mode
  type: list
  elements: str
  version_added: 2.0.0
not_reencrypted:
  description: The archives that may still need another password than the current one, each with the cause.
  returned: with RV(reencrypted)
  type: dict
  version_added: 2.0.0
password_problem:
  description: Why a repository that has C(swarm_backup_password) could not be moved from a former password.
  returned: in that case
  type: str
  version_added: 2.0.0
path: {description: Where the archive is on this host., returned: without a destination, type: str}
folder:
  description:
    - The temporary directory that contains the archive. Remove it when you are done. Empty if the archive was already
      on this host.
  returned: without a destination
  type: str
"""

import os
import typing as t
from pathlib import Path

from ..module_utils.archive.places import ONE_PLACE, PLACE_ARGUMENTS, names_place, place_of
from ..module_utils.archive.retention import KEEP
from ..module_utils.host.files import remove_leftovers, translate_os_errors
from ..module_utils.module import Host, run
from ..module_utils.operations.backups.store_archive import store_archive
from ..module_utils.results.archive_copy import ArchiveCopyResult

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "path", "required": True},
    # These are for the action plugin.
    "remote_src": {"type": "bool", "default": False},
    "age_identity": {"type": "path"},
    "place": {"type": "int"},
    "encrypt": {"type": "bool", "default": True},
    "sheet_facts": {"type": "dict"},
    "same_password": {"type": "list", "elements": "str", "no_log": False},
    "sheet": {"type": "dict"},
    "checksum": {"type": "str"},
    "initialize": {"type": "bool", "default": False},
    **{name: {"type": "int"} for name in KEEP},
    "prune_all_series": {"type": "bool", "default": False},
}


def copy(host: Host) -> ArchiveCopyResult:
    params = host.params
    archive = Path(host.params["archive"])
    with translate_os_errors(f"copy {archive.name}"):
        if not names_place(params):
            remove_leftovers(archive.parent)  # the action plugin has transferred it, and returns its path
            return ArchiveCopyResult()
        return store_archive(host, place_of(params, os.environ), archive)


def main() -> None:
    run(copy, {**PLACE_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_PLACE)


if __name__ == "__main__":
    main()
