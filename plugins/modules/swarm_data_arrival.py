#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_arrival
short_description: "Internal: restore large data"
version_added: 1.2.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - It combines M(quorate.swarm.swarm_data_restore) and M(quorate.swarm.swarm_unpark), so that one loop can alternate between
    a node and a manager. Data that has survived stays. A release starts no task without its data, even with O(allow_empty_volumes).
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.wait
  - quorate.swarm.volumes
  - quorate.swarm.parking
  - quorate.swarm.data_repository
  - quorate.swarm.data_repository.snapshots
  - quorate.swarm.attributes
options:
  state:
    description:
      - V(restored) restores O(snapshots) on a node. V(released) releases, on a manager, the services that have their data.
      - V(waived) lets containers mount the volumes of a node that await their data, if O(allow_empty_volumes) or
        O(disposable_volumes) allows them to be empty.
    type: str
    choices: [restored, released, waived]
    required: true
  required_paths:
    description: Paths that services mount in the restored data.
    type: list
    elements: str
    default: []
  mounted_paths:
    description: The bind mounts of the parked services, for RV(storage).
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Release the services whose data a node has just restored
  quorate.swarm.swarm_data_arrival:
    state: released
    host_storage: "{{ restored.storage }}"
"""

RETURN = r"""
storage: {description: What this host has after the restore., returned: success, type: list, elements: dict}
released: {description: Names of the services that were released., returned: success, type: list, elements: str}
data: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: list, elements: dict}
has_work: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: bool, version_added: 1.4.0}
images: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: list, elements: str}
skipped_images: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: dict, version_added: 1.3.0}
failed_images: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: dict}
created_paths: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: dict, version_added: 1.4.0}
empty_paths: {description: Always empty., returned: success, type: list, elements: str, version_added: 1.4.0}
missing_paths: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: list, elements: str}
notes: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: list, elements: str}
staged: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: list, elements: dict}
steps: {description: As of M(quorate.swarm.swarm_data_restore)., returned: success, type: list, elements: dict}
severities:
  description: V(warning) or V(error) for each such line of this result, by its path of keys and indexes.
  returned: when there are such lines
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, VOLUMES, WAIT
from ..module_utils.data.store.repository import REPOSITORY_OPTIONS
from ..module_utils.engine.services.host_storage import HOST_STORAGE
from ..module_utils.module import run
from ..module_utils.operations.downloads.download import DOWNLOAD_OPTIONS
from ..module_utils.operations.restore_data.arrival import run_arrival

ARGUMENTS: dict[str, t.Any] = {
    "state": {"type": "str", "choices": ["restored", "released", "waived"], "required": True},
    "required_paths": {"type": "list", "elements": "str", "default": []},
    "mounted_paths": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    run(
        run_arrival,
        {**DOCKER, **DAEMON, **WAIT, **VOLUMES, **HOST_STORAGE, **REPOSITORY_OPTIONS, **DOWNLOAD_OPTIONS, **ARGUMENTS},
    )


if __name__ == "__main__":
    main()
