#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_maintenance
short_description: Take a node of a Docker Swarm out of service for maintenance, and put it back
version_added: 0.1.0
description:
  - Makes a node ready for whatever is done to its host, such as an upgrade of the engine or a reboot. A leader hands its
    leadership over, and the node is drained.
  - Tasks with local data are held, so that they wait for the node; see M(quorate.swarm.swarm_hold).
  - Afterwards it puts the node back into service, as it was before, when its engine is back, and waits until
    the stopped tasks run again.
  - What the node was is kept in its label C(quorate.swarm.maintenance). So a run that was cut off can be gone on with, and no
    other node is taken out of service meanwhile.
  - It runs on a manager, and best on another one than the node. A manager is put back into service from its own host, which then
    waits until it has the raft log of the others.
  - The role P(quorate.swarm.maintain#role) does it for all nodes of swarms, in the right order.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.volumes
  - quorate.swarm.attributes
options:
  node:
    description:
      - The node, by ID or by unique host name.
    type: str
    required: true
  state:
    description:
      - V(begun) takes the node out of service, and V(ended) puts it back.
    type: str
    choices: [begun, ended]
    required: true
  run:
    description:
      - A word for the run that works on the node. Another run may go on with it, and then the first one cannot end it any more.
    type: str
    default: manual
  together:
    description:
      - With O(state=begun), IDs of nodes that may be out of service at the same time. Tasks do not move there.
    type: list
    elements: str
    default: []
  allow_outage:
    description:
      - With O(state=begun), accept that services stop that no other node may take, and that nobody can manage a swarm of one or
        two managers while one of them is out of service.
      - Tasks with local data are among them. Running jobs are then waited for only 15 seconds.
    type: bool
    default: false
  work:
    description:
      - With O(state=ended), what was done, in a few words. The label C(quorate.swarm.maintained) keeps it, with the time. When it
        is empty the maintenance was given up, and that label stays as it is.
    type: str
    default: ""
  engine_version:
    description:
      - With O(state=ended), the version that the engine of the node should have now, such as V(28.5). With another one the node stays
        out of service.
    type: str
    default: ""
  wait_timeout:
    description:
      - Seconds to wait until the node is drained, or until it is back.
    type: int
    default: 300
seealso:
  - module: quorate.swarm.swarm_node
  - module: quorate.swarm.swarm_engine
"""

EXAMPLES = r"""
- name: Take a worker out of service
  quorate.swarm.swarm_maintenance:
    node: worker1
    state: begun
  delegate_to: manager1

- name: Put it back into service
  quorate.swarm.swarm_maintenance:
    node: worker1
    state: ended
    work: new power supply
  delegate_to: manager1
"""

RETURN = r"""
drained:
  description: What the node had to get rid of. Null with O(state=ended).
  returned: success
  type: dict
  contains:
    services: {description: Names of the services that had tasks on the node., type: list, elements: str}
    moved_first: {description: Names of those whose tasks run elsewhere before they stop there., type: list, elements: str}
    interrupted:
      description: Services that had no running task for a while, each with C(name) and C(seconds), measured every half second.
      type: list
      elements: dict
    stranded: {description: "Names of those that have no other place, see O(allow_outage).", type: list, elements: str}
interrupted:
  description:
    - With O(state=ended), the services that had no running task during the maintenance, each with C(name) and C(seconds).
    - Unlike RV(drained.interrupted), it covers the time until they ran again.
  returned: success
  type: list
  elements: dict
since:
  description: Since when the node is, or was, out of service. Null when it was not.
  returned: success
  type: str
  sample: "2026-01-31T02:03:04Z"
engine_version:
  description: Version of the engine of the node.
  returned: success
  type: str
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, VOLUMES
from ..module_utils.module import Host, run
from ..module_utils.operations.nodes.maintenance import Maintenance
from ..module_utils.results.maintenance import MaintenanceResult

ARGUMENTS: dict[str, t.Any] = {
    "node": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["begun", "ended"], "required": True},
    "run": {"type": "str", "default": "manual"},
    "together": {"type": "list", "elements": "str", "default": []},
    "allow_outage": {"type": "bool", "default": False},
    "work": {"type": "str", "default": ""},
    "engine_version": {"type": "str", "default": ""},
    "wait_timeout": {"type": "int", "default": 300},
}


def change(host: Host) -> MaintenanceResult:
    node = Maintenance(host)
    load = None
    if host.params["state"] == "begun":
        changed, load = not node.is_begun, node.begin()
    else:
        changed = node.end()
    return MaintenanceResult(
        changed=changed,
        drained=load.summary() if load else None,
        interrupted=node.interrupted,
        since=node.absence.since if node.absence else None,
        engine_version=node.node.engine_version,
    )


def main() -> None:
    run(change, {**DOCKER, **DAEMON, **VOLUMES, **ARGUMENTS})


if __name__ == "__main__":
    main()
