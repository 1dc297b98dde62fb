#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_hold
short_description: Keep tasks on a node while it restarts
version_added: 1.0.0
description:
  - When an engine restarts, Swarm may start its tasks on other nodes, on new and empty volumes. This module changes the placement
    of such services temporarily, so that their tasks wait for the node. The change restarts no task.
  - Afterwards it waits until the tasks run again, restarts those that their restart policy has left dead, and undoes the change.
  - The label C(quorate.swarm.hold) records the change, so another run can undo it.
  - It runs on a manager; the node may be any node of the swarm.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.timeouts.wait
  - quorate.swarm.volumes
  - quorate.swarm.attributes
options:
  node:
    description: The node, by ID or by unique host name. With O(state=absent), also the ID of a node that was removed.
    type: str
  after_outage:
    description:
      - Instead of O(node), act on all nodes of a swarm that is getting its quorum back, as after a power failure.
      - With O(state=present), wait up to O(wait_timeout) for the quorum, and hold each task where it last ran. Tasks that cannot
        be held are named in RV(impact).
      - With O(state=absent), release those holds where the node is back. The others are named in RV(waiting).
    type: bool
    default: false
    version_added: 1.1.0
  state:
    description:
      - V(present) holds the tasks. It refuses before any change when a task with local data cannot be held.
      - V(absent) releases them. A service whose tasks do not run within O(wait_timeout) stays held, and the module fails.
    type: str
    choices: [present, absent]
    default: present
  force:
    description:
      - With O(state=absent) and O(node), release the tasks at once. Those that do not run may start on another node, without their data.
    type: bool
    default: false
notes:
  - After a hold, C(docker service rollback) no longer returns to the deployment before it.
seealso:
  - module: quorate.swarm.swarm_engine
  - module: quorate.swarm.swarm_maintenance
"""

EXAMPLES = r"""
- name: Keep the databases of a worker on it
  quorate.swarm.swarm_hold:
    node: worker1
  delegate_to: manager1

- name: Restart its engine
  quorate.swarm.swarm_engine:
    state: restarted

- name: Wait for the databases and release them
  quorate.swarm.swarm_hold:
    node: worker1
    state: absent
  delegate_to: manager1
"""

RETURN = r"""
services:
  description: Names of the services that are held, or with O(state=absent) were released.
  returned: success
  type: list
  elements: str
impact:
  description: What a restart of the node will do to each service, as sentences. Empty with O(state=absent).
  returned: success
  type: list
  elements: str
waiting:
  description: With O(after_outage=true) and O(state=absent), why services stay held, as sentences.
  returned: success
  type: list
  elements: str
  version_added: 1.1.0
"""

import typing as t

from ..module_utils.argspec import DOCKER, VOLUMES, WAIT
from ..module_utils.engine.services.storage import Policy
from ..module_utils.engine.survey import survey
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.operations.workloads.hold import NodeHolds, hold, release
from ..module_utils.operations.workloads.outage_hold import hold_after_outage, release_after_outage
from ..module_utils.results.hold import HoldResult
from ..module_utils.workloads.impact import Event, Fate, impact_of
from ..module_utils.workloads.node_rules import find_node
from ..module_utils.workloads.workload import read_workloads

ARGUMENTS: dict[str, t.Any] = {
    "node": {"type": "str"},
    "after_outage": {"type": "bool", "default": False},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "force": {"type": "bool", "default": False},
}


def change(host: Host) -> HoldResult:
    return _change_after_outage(host) if host.params["after_outage"] else _change_node(host)


def _change_after_outage(host: Host) -> HoldResult:
    engine = host.engine
    policy = Policy.from_options(host.params)
    timeout = host.params["wait_timeout"]
    survey(engine, timeout=timeout).require_manager()
    if host.params["state"] == "present":
        return hold_after_outage(engine, policy, check=host.check)
    return release_after_outage(engine, timeout=timeout, check=host.check)


def _change_node(host: Host) -> HoldResult:
    engine = host.engine
    params = host.params
    found = survey(engine)
    found.require_manager()
    node = find_node(found.nodes, params["node"])
    held = NodeHolds(engine, node.id if node else params["node"])
    if params["state"] == "absent":
        if params["force"] and not host.check:
            held.lift()
        elif not host.check:
            release(engine, held.node_id, timeout=params["wait_timeout"])
        return HoldResult(changed=bool(held.names or held.note), services=held.names, impact=[])
    if node is None:
        raise Refused(f"hold the tasks of {params['node']}", "the swarm has no such node", "Correct the name or the ID")
    workloads = read_workloads(engine, Policy.from_options(params), here=node.id if node == found.this_node else "")
    impact = impact_of(workloads, [node.id], Event.RESTART)
    impact.require_data_stays("hold the tasks of " + node.name)
    needed: set[str] = set()
    for effect in impact.effects:
        if effect.hold or effect.may_stay_dead:
            needed.update(task.id for task in effect.tasks)
    changed = not needed <= {task.id for task in held.unstopped}
    if changed and not host.check:
        hold(engine, impact, timeout=params["wait_timeout"])
    services = sorted({*held.names, *(effect.service for effect in impact.with_fate(Fate.KEPT))})
    return HoldResult(changed=changed, services=services, impact=impact.lines())


def main() -> None:
    run(
        change,
        {**DOCKER, **WAIT, **VOLUMES, **ARGUMENTS},
        required_if=[("after_outage", False, ["node"])],
        mutually_exclusive=[("node", "after_outage")],
    )


if __name__ == "__main__":
    main()
