#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_files_info
short_description: "Internal: list the files of a copy"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Lists the files of one snapshot of a recovery point. Unlike the other modules for data, it needs only restic and no Docker.
extends_documentation_fragment:
  - quorate.swarm.data_repository
  - quorate.swarm.attributes
options:
  snapshot: {description: The full ID of the snapshot., type: str, required: true}
  entry: {description: The file or directory at its top., type: str, default: data}
  paths:
    description:
      - Files and directories, relative to the root of the volume. They are no patterns. By default everything.
      - If the copy lacks any, the task fails, and C(error_details.missing) has them.
    type: list
    elements: str
    default: []
  max_entries: {description: The highest number of entries to return., type: int, default: 1000}
seealso:
  - module: quorate.swarm.swarm_data_extract
"""

EXAMPLES = r"""
- name: List the uploads in a copy
  quorate.swarm.swarm_data_files_info:
    snapshot: "{{ copy.snapshot }}"
    entry: "{{ copy.entry }}"
    paths: [uploads]
  delegate_to: localhost
  register: listed
"""

RETURN = r"""
files:
  description: The first O(max_entries) entries at or below O(paths).
  returned: success
  type: list
  elements: dict
  contains:
    path: {description: "Its path, relative to the root of the volume.", type: str}
    type: {description: "Its type, such as V(file), V(dir) or V(symlink).", type: str}
    size: {description: Bytes of a regular file., type: int}
    owner: {description: "C(UID:GID).", type: str}
    mode: {description: Its permissions in octal., type: str}
    modified: {description: "The time of its last change, in the time zone of its backup.", type: str}
total: {description: The number of all entries at or below O(paths)., returned: success, type: int}
size: {description: Bytes of all regular files among them., returned: success, type: int}
"""

import typing as t

from ..module_utils.data.store.repository import REPOSITORY_OPTIONS, DataRepository
from ..module_utils.module import Host, run
from ..module_utils.operations.restore_files.stored_files import list_files
from ..module_utils.parsing.volume_paths import relative_paths
from ..module_utils.results.data_files import StoredFiles

ARGUMENTS: dict[str, t.Any] = {
    "snapshot": {"type": "str", "required": True},
    "entry": {"type": "str", "default": "data"},
    "paths": {"type": "list", "elements": "str", "default": []},
    "max_entries": {"type": "int", "default": 1000},
}


def stored_files(host: Host) -> StoredFiles:
    params = host.params
    paths = relative_paths(host.params["paths"])
    return list_files(DataRepository(params), params["snapshot"], params["entry"], paths, params["max_entries"])


def main() -> None:
    run(stored_files, {**REPOSITORY_OPTIONS, **ARGUMENTS})


if __name__ == "__main__":
    main()
