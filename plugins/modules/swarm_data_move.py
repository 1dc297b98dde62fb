#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_move
short_description: "Internal: move data between nodes"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - The target reads the data with rsync over TLS. Each node creates a key for one run, and accepts only that of the other.
  - It never deletes data of an application.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.attributes
attributes:
  check_mode:
    support: partial
    details:
      - V(inspected) has the checks of a move. The other states build on each other, and only check the node and its data lock.
  idempotent:
    support: partial
    details:
      - An interrupted step can be repeated, and reports a change again.
options:
  state:
    description:
      - V(inspected) only returns RV(data), RV(lacking) and RV(empty_paths), and with O(move) also RV(lost).
      - On the source, V(offered) starts the server, V(relayed) forwards a port of the controller to it, V(vacated) sets the data
        aside, and V(reinstated) puts it back.
      - On the target, V(prepared) creates the key and pulls O(images), V(connected) tests the route, V(copied) copies the live
        data, V(verified) copies and compares the data that is set aside, V(placed) puts the copy in place, and V(withdrawn)
        takes it out again.
      - On both, V(reserved) fails if the host has restarted, V(closed) ends the transfer and removes the key, and V(cleaned)
        also removes the temporary files.
    type: str
    required: true
    choices: [inspected, prepared, offered, connected, relayed, copied, reserved, vacated, verified, placed, withdrawn, reinstated,
      closed, cleaned]
  move:
    description: The move, with the fields of the label C(quorate.swarm.move). All states but V(inspected) need it.
    type: dict
  side:
    description: Whether O(data) is inspected to leave this host, or to arrive on it.
    type: str
    choices: [source, target]
    default: source
  data:
    description: The volumes and bind mounts to inspect.
    type: list
    elements: dict
    default: []
    suboptions:
      kind: {description: What it is., type: str, choices: [volume, bind mount], default: volume}
      source: {description: Its name or path., type: str, required: true}
      options: {description: The driver options of a volume that may not exist., type: dict, default: {}}
  images: {description: The images of the services., type: list, elements: str, default: []}
  required_paths: {description: Paths that the services mount and that do not move., type: list, elements: str, default: []}
  private_paths: {description: Directories with raft archives. They never move., type: list, elements: str, default: []}
  existing:
    description: What to do if the target already has content under the same name.
    type: str
    choices: [refuse, set_aside]
    default: refuse
  peer: {description: RV(certificate) of the other node., type: str, default: ""}
  origins: {description: RV(origins) of the source., type: list, elements: dict, default: []}
  address: {description: RV(address) of the server or the relay., type: str, default: ""}
  port: {description: "RV(port) of the server or the relay. For V(offered), V(0) is any free port.", type: int, default: 0}
  relay:
    description: RV(relay) if the data passes through the controller. V(closed) and V(cleaned) end that relay.
    type: str
    default: ""
  keep_copy:
    description: With O(state=cleaned), set a copy that is not in place aside instead of removing it.
    type: bool
    default: false
  skip_lost:
    description: With O(state=reinstated), put back the data that still exists instead of refusing.
    type: bool
    default: false
    version_added: 1.2.0
  follow:
    description: Wait for the running copy instead of starting one. The action plugin sets it, and prints the progress.
    type: bool
    default: false
  run:
    description: Names the playbook run in the data lock of the host, as in M(quorate.swarm.swarm_data_restore).
    type: dict
  transfer_timeout: {description: Seconds for the pull of an image., type: int, default: 3600}
  wait_timeout: {description: Seconds to wait until the containers have stopped., type: int, default: 120}
seealso:
  - module: quorate.swarm.swarm_data_handover
"""

EXAMPLES = r"""
- name: Measure a volume
  quorate.swarm.swarm_data_move:
    state: inspected
    data: [{source: shop_db}]
"""

RETURN = r"""
done: {description: Whether the step has ended. A failed or skipped task lacks it., returned: success, type: bool}
data:
  description: The inspected volumes and bind mounts.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: V(volume) or V(bind mount)., type: str}
    source: {description: Its name or path., type: str}
    problem: {description: Why it cannot take part in a move., type: str}
    path: {description: The real path of its content., type: str}
    mount: {description: The mount point at or above it., type: str}
    exists: {description: Whether that path exists., type: bool}
    has_content: {description: Whether it has files., type: bool}
    size: {description: "Allocated bytes of the data on a source, and of an unfinished copy on a target.", type: int}
    disk: {description: The device number of its file system., type: int}
    room: {description: Bytes that may be written there., type: int}
    options: {description: The driver options of a volume., type: dict}
    users: {description: The service ID of each container that uses it., type: dict}
lacking: {description: The problem of each missing image or path., returned: success, type: dict}
empty_paths:
  description: Those of O(required_paths) that have no files outside O(data).
  returned: success
  type: list
  elements: str
  version_added: 1.2.0
lost:
  description: The data of O(move) that is neither in place on the source nor where it was set aside.
  returned: success
  type: list
  elements: str
  version_added: 1.2.0
rewritten:
  description: The volumes and bind mounts of the source that got new files after they were set aside.
  returned: success
  type: list
  elements: str
  version_added: 1.2.0
certificate: {description: The certificate of this node for the transfer. It is not secret., returned: success, type: str}
address: {description: Where the server or the relay listens., returned: success, type: str}
port: {description: Its port., returned: success, type: int}
relay: {description: Names the relay on the controller., returned: with O(state=relayed), type: str}
origins: {description: "The type, labels and lineage of each source.", returned: success, type: list, elements: dict}
route_problem: {description: Why the target does not reach the server directly., returned: success, type: str}
progress: {description: The C(activity) and the C(copied) bytes of a running copy. Otherwise null., returned: success, type: dict}
set_aside: {description: The volumes and paths with data that was set aside., returned: success, type: list, elements: str}
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, WAIT
from ..module_utils.data.volumes.locations import DATA_OPTIONS
from ..module_utils.data.volumes.lock import RUN_OPTION
from ..module_utils.module import run
from ..module_utils.operations.moving.node_steps import take_step

STATES = (
    "inspected prepared offered connected relayed copied reserved vacated verified placed withdrawn reinstated "
    "closed cleaned"
).split()
ARGUMENTS: dict[str, t.Any] = {
    "state": {"type": "str", "required": True, "choices": STATES},
    "move": {"type": "dict"},
    "side": {"type": "str", "choices": ["source", "target"], "default": "source"},
    "data": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {**DATA_OPTIONS, "options": {"type": "dict", "default": {}}},
    },
    "images": {"type": "list", "elements": "str", "default": []},
    "required_paths": {"type": "list", "elements": "str", "default": []},
    "private_paths": {"type": "list", "elements": "str", "default": []},
    "existing": {"type": "str", "choices": ["refuse", "set_aside"], "default": "refuse"},
    "peer": {"type": "str", "default": ""},
    "origins": {"type": "list", "elements": "dict", "default": []},
    "address": {"type": "str", "default": ""},
    "port": {"type": "int", "default": 0},
    "relay": {"type": "str", "default": ""},
    "keep_copy": {"type": "bool", "default": False},
    "skip_lost": {"type": "bool", "default": False},
    "follow": {"type": "bool", "default": False},
    "transfer_timeout": {"type": "int", "default": 3600},
}


def main() -> None:
    run(take_step, {**DOCKER, **DAEMON, **WAIT, **RUN_OPTION, **ARGUMENTS})


if __name__ == "__main__":
    main()
