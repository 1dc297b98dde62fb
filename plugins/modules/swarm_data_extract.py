#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_extract
short_description: "Internal: restore single files"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Restores the first destination of the one entry of O(snapshots) under a new name. It replaces nothing and stops nothing.
  - The result gets its name only when it is whole. After a kill, the next run for that place removes the partial download.
  - Docker is needed only for a new volume, and for the restore command of a dump. Without root, the files belong to the remote user.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.data_repository
  - quorate.swarm.data_repository.snapshots
  - quorate.swarm.attributes
attributes:
  check_mode:
    details:
      - It cannot tell whether a dump has O(paths).
  idempotent:
    support: none
    details:
      - Each run makes another copy.
options:
  name:
    description: The name of the new volume, or of the new entry of O(directory). If it is taken, a number is appended.
    type: str
    required: true
  directory:
    description: The directory to restore into. A missing one is created with mode 0700. Without it, a volume is created.
    type: path
  paths:
    description:
      - Files and directories, relative to the root of the volume. They are no patterns. By default everything.
      - If the copy lacks any, the task fails, and C(error_details.missing) has them.
    type: list
    elements: str
    default: []
  live_paths:
    description: Paths that O(directory) must not be in, besides the volumes of the engine.
    type: list
    elements: str
    default: []
seealso:
  - module: quorate.swarm.swarm_data_files_info
  - module: quorate.swarm.swarm_data_restore
"""

EXAMPLES = r"""
- name: Restore one file as /srv/restored/yesterday/uploads/logo.png
  quorate.swarm.swarm_data_extract:
    snapshots:
      - snapshot: "{{ copy.snapshot }}"
        entry: "{{ copy.entry }}"
        data: [{source: shop_files}]
    paths: [uploads/logo.png]
    directory: /srv/restored
    name: yesterday
"""

RETURN = r"""
destination: {description: Where the root of the copy is on this host., returned: success, type: str}
volume: {description: The name of the new volume. Empty with O(directory)., returned: success, type: str}
size: {description: "Bytes of the restored files. For a dump in check mode, an estimate.", returned: success, type: int}
has_owners: {description: Whether the files have their former owners., returned: success, type: bool}
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER
from ..module_utils.data.store.repository import REPOSITORY_OPTIONS
from ..module_utils.module import run
from ..module_utils.operations.downloads.download import DOWNLOAD_OPTIONS
from ..module_utils.operations.restore_files.extract import Extraction

ARGUMENTS: dict[str, t.Any] = {
    "name": {"type": "str", "required": True},
    "directory": {"type": "path"},
    "paths": {"type": "list", "elements": "str", "default": []},
    "live_paths": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    run(
        lambda host: Extraction(host).run(), {**DOCKER, **DAEMON, **REPOSITORY_OPTIONS, **DOWNLOAD_OPTIONS, **ARGUMENTS}
    )


if __name__ == "__main__":
    main()
