#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_adopt
short_description: "Internal: rename a lost node's volumes"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - A template can put the node ID into the name of a volume, and a host gets its new ID only when it joins. This module moves
    the content of such volumes to the names with that ID.
  - Run it after the host has joined with the availability C(pause), and before it gets tasks.
  - A volume that has content under its new name is left alone.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.attributes
options:
  former_nodes:
    description: IDs of the nodes that this host replaces.
    type: list
    elements: str
    required: true
seealso:
  - module: quorate.swarm.swarm_data_restore
"""

EXAMPLES = r"""
- name: Take over the volumes of the lost worker
  quorate.swarm.swarm_data_adopt:
    former_nodes: ["{{ lost_worker_id }}"]
"""

RETURN = r"""
renamed: {description: The new name of each renamed volume., returned: success, type: dict}
"""

from ..module_utils.argspec import DAEMON, DOCKER
from ..module_utils.module import run
from ..module_utils.operations.restore_data.adopt import adopt


def main() -> None:
    run(adopt, {**DOCKER, **DAEMON, "former_nodes": {"type": "list", "elements": "str", "required": True}})


if __name__ == "__main__":
    main()
