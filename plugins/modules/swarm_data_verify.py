#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_verify
short_description: "Internal: test-restore volumes"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Restores the snapshots of one trial at a time into scratch volumes, and runs its check command in a new container without
    a network. The host need not be in a swarm, and its own volumes are not touched.
  - Scratch volumes, and images that had to be loaded or pulled, are removed at the end. After a kill, the next run removes them.
  - A bad backup does not fail the task. See RV(good).
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.data_repository
  - quorate.swarm.data_repository.snapshots
  - quorate.swarm.attributes
attributes:
  check_mode:
    details:
      - It only checks the free space, and that the snapshots exist.
options:
  trials:
    description: The test restores.
    type: list
    elements: dict
    required: true
    suboptions:
      snapshots:
        description: Positions in O(snapshots), counted from 0, of those that are restored together.
        type: list
        elements: int
        required: true
      check: {description: A shell script that exits with 0 if the data is sound., type: str, default: ""}
      image: {description: "The image of its container: a name, or an ID in O(images).", type: str, default: ""}
      user: {description: The user of its container., type: str, default: ""}
      environment:
        description: Variables of its container. They appear in process lists, so none may be secret.
        type: dict
        default: {}
        version_added: 1.1.0
      mounts:
        description: Where the container finds the restored data. C(QUORATE_SWARM_TARGETS) has the targets, one on each line.
        type: list
        elements: dict
        default: []
        suboptions:
          kind: {description: What it is., type: str, choices: [volume, bind mount], default: volume}
          source: {description: Its name or path in O(snapshots)., type: str, required: true}
          target: {description: Its path in the container., type: str, required: true}
          subpath: {description: The part of the data to mount. By default all of it., type: str, default: "", version_added: 1.1.0}
seealso:
  - module: quorate.swarm.swarm_data_backup
  - module: quorate.swarm.swarm_data_restore
"""

EXAMPLES = r"""
- name: Check the copy of an SQLite database
  quorate.swarm.swarm_data_verify:
    snapshots:
      - snapshot: "{{ copy.snapshot }}"
        entry: "{{ copy.entry }}"
        data: [{source: shop_db}]
    trials:
      - snapshots: [0]
        check: sqlite3 /data/shop.db 'PRAGMA integrity_check' | grep -qx ok
        image: shop:1.4
        mounts: [{source: shop_db, target: /data}]
  register: verified
  failed_when: not verified.good | default(false)
"""

RETURN = r"""
good: {description: Whether no trial has a problem., returned: success, type: bool}
trials:
  description: The result of each trial, in the order of O(trials).
  returned: success
  type: list
  elements: dict
  contains:
    result:
      description:
        - V(checked) if the check command passed, V(restored) without one, and V(failed) if the restore or the check failed.
        - V(read) if the data does not fit on this host, and was only downloaded and compared with its hashes.
        - V(untested) in check mode, and if this host lacks the space or the image.
      type: str
    problem: {description: "The cause, with the end of the command's output. Empty if there is none.", type: str}
    limitation: {description: What a check that passed has not covered., type: str, version_added: 1.2.0}
    is_rejected:
      description: Whether the restore or check command failed on data that arrived intact, so that the storage is not the cause.
      type: bool
      version_added: 1.4.0
steps: {description: The C(step) and the C(seconds) of each trial., returned: success, type: list, elements: dict}
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER
from ..module_utils.data.store.repository import REPOSITORY_OPTIONS
from ..module_utils.data.volumes.locations import DATA_OPTIONS
from ..module_utils.module import Host, run
from ..module_utils.operations.downloads.download import DOWNLOAD_OPTIONS
from ..module_utils.operations.verify_data.verify import DataVerification, require_consistent
from ..module_utils.results.data_verify import DataVerifyResult

MOUNT: dict[str, t.Any] = {
    **DATA_OPTIONS,
    "target": {"type": "str", "required": True},
    "subpath": {"type": "str", "default": ""},
}
TRIAL: dict[str, t.Any] = {
    "snapshots": {"type": "list", "elements": "int", "required": True},
    "check": {"type": "str", "default": ""},
    "image": {"type": "str", "default": ""},
    "user": {"type": "str", "default": ""},
    "environment": {"type": "dict", "default": {}},
    "mounts": {"type": "list", "elements": "dict", "default": [], "options": MOUNT},
}
ARGUMENTS: dict[str, t.Any] = {"trials": {"type": "list", "elements": "dict", "required": True, "options": TRIAL}}


def verify(host: Host) -> DataVerifyResult:
    require_consistent(host.params)
    return DataVerification(host).run()


def main() -> None:
    run(verify, {**DOCKER, **DAEMON, **REPOSITORY_OPTIONS, **DOWNLOAD_OPTIONS, **ARGUMENTS})


if __name__ == "__main__":
    main()
