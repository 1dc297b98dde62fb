#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_archive_info
short_description: "Internal: list stored archives"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Lists archives with their time and size, by default those in C(swarm_backup_directory). The host needs no Docker.
extends_documentation_fragment:
  - quorate.swarm.place
  - quorate.swarm.restic
  - quorate.swarm.attributes
options:
  place:
    description: Take the directory or repository from this entry of the variable C(swarm_copies), counted from 0.
    type: int
  inspect:
    description:
      - Number of the newest archives of a directory whose checksums are verified.
      - Of those with a password, the controller verifies only the newest of each swarm. Those for recipients are not verified.
    type: int
    default: 20
seealso:
  - module: quorate.swarm.swarm_backup_info
"""

EXAMPLES = r"""
- name: List the archives on a file server
  quorate.swarm.swarm_archive_info:
    directory: /srv/swarm-archives
  register: listed
"""

RETURN = r"""
archives:
  description: The archives, newest first.
  returned: success
  type: list
  elements: dict
  contains:
    name: {description: Its file name., type: str}
    cluster_id: {description: The ID of its swarm., type: str}
    created: {description: The time of the backup in UTC., type: str}
    size: {description: Its size in bytes. Null if restic does not report it., type: int}
    state: {description: "V(complete) or V(damaged) by its checksums, or else V(unchecked).", type: str}
    content: {description: "The number of objects of each kind, if it is complete.", type: list, elements: str}
    problem: {description: Why it is damaged or could not be checked., type: str}
exists: {description: Whether the directory or repository exists., returned: success, type: bool}
problem: {description: Why the list may be incomplete. Empty if it is not., returned: success, type: str}
"""

import typing as t

from ..module_utils.archive.places import ONE_PLACE, PLACE_ARGUMENTS
from ..module_utils.module import run
from ..module_utils.operations.backups.stored_archives import stored_archives

ARGUMENTS: dict[str, t.Any] = {
    "place": {"type": "int"},  # for the action plugin
    "inspect": {"type": "int", "default": 20},
}


def main() -> None:
    run(stored_archives, {**PLACE_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_PLACE)


if __name__ == "__main__":
    main()
