#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_node
short_description: Manage a node of a Docker Swarm from one of its managers
version_added: 0.1.0
description:
  - Promotes, demotes, labels or removes a node, sets its availability, or makes a leader hand its leadership over.
  - It runs on a manager; the node may be any other one, running or not.
  - A manager is only demoted, also for its removal, when the managers that stay are quorate without it. There is no
    option to do it all the same.
  - A change of role or labels is refused when a placement constraint would then move a task away from its local data.
  - It waits until the change is real, which for a promotion means that the node is a reachable manager, and for a drain
    that its tasks have stopped and run elsewhere.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.timeouts.wait
  - quorate.swarm.volumes
  - quorate.swarm.attributes
attributes:
  diff_mode:
    support: full
options:
  node:
    description:
      - The node, by ID or by unique host name. A host that has left and joined again has several nodes of its name.
    type: str
    required: true
  state:
    description:
      - V(present) changes a node that is in the swarm.
      - V(absent) removes it. A manager is demoted first.
    type: str
    choices: [present, absent]
    default: present
  role:
    description:
      - The role of the node.
      - A manager cannot demote itself, since it could neither watch its demotion nor undo it.
    type: str
    choices: [manager, worker]
  availability:
    description:
      - Whether the node gets tasks. V(drain) also moves away those it has. When that does not happen in O(wait_timeout), the node
        gets back the availability that it had, and the module fails.
      - A drain is refused when a task would start on another node without its local data. Running jobs are waited for first.
      - Containers that are no tasks of the swarm stay where they are; see RV(drained.containers).
    type: str
    choices: [active, pause, drain]
  avoid:
    description:
      - With O(availability=drain), nodes by ID or host name that do not count as a place for tasks of this node, because they will
        be drained as well.
    type: list
    elements: str
    default: []
  allow_stranded:
    description:
      - With O(availability=drain), drain the node although it has tasks that no other node may take. They stop, and wait for such a
        node. Running jobs are then waited for only 15 seconds, and go on running on the drained node.
    type: bool
    default: false
  labels:
    description: Node labels to set. Others stay. A label whose value is null is removed.
    type: dict
  replaces:
    description:
      - IDs of nodes that the host of this one was before. The node gets the labels and the availability of the first of them that has
        any, unless it has some of its own, and they are removed after that.
      - A node that is paused and has no labels inherits too.
      - Constraints on their IDs are changed to the new ID, unless that would rerun a job or resume a paused update.
      - With this option, even an empty one, nodes of the same host name and address that are down and out of the quorum count as well. The
        node is waited for until it is ready.
    type: list
    elements: str
  step_down:
    description:
      - Make the node hand its leadership over, when it leads the swarm. It is demoted, and promoted again when another manager leads.
      - Other than stopping the leader, which blocks the management API of all managers for 10 to 20 seconds, this blocks nobody.
      - Tasks that are constrained to managers restart. Those with local data are held on the node meanwhile.
      - It must run on another manager than the node.
    type: bool
    default: false
  force:
    description:
      - With O(state=absent), remove a node that is not down. Its engine takes itself for a member until it leaves too.
    type: bool
    default: false
  wait_timeout:
    description:
      - Seconds to wait until a change is real. A drain takes at least as long as the slowest task takes to stop.
    default: 300
seealso:
  - module: quorate.swarm.swarm_member
  - module: quorate.swarm.swarm_info
"""

EXAMPLES = r"""
- name: Promote a worker
  quorate.swarm.swarm_node:
    node: worker1
    role: manager
  delegate_to: manager1

- name: Put a manager into its zone, and keep tasks away from it
  quorate.swarm.swarm_node:
    node: "{{ swarm.node.id }}"
    availability: drain
    labels:
      zone: a
      rack:
  delegate_to: manager1

- name: Let the leader step down before its host is worked on
  quorate.swarm.swarm_node:
    node: "{{ swarm.quorum.leader }}"
    step_down: true
  delegate_to: manager2

- name: Remove a manager that is gone for good
  quorate.swarm.swarm_node:
    node: x1n8lbvdvhs6zbzmrs7sbk1gh
    state: absent
  delegate_to: manager1
"""

RETURN = r"""
node:
  description: The node as it is afterwards, or would be. Null when it is not in the swarm.
  returned: success
  type: dict
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: Host name., type: str}
    role: {description: V(manager) or V(worker)., type: str}
    availability: {description: "V(active), V(pause) or V(drain).", type: str}
    labels: {description: Node labels., type: dict}
    state: {description: "State of the node when it was seen last, such as V(ready), V(down) or V(unknown).", type: str}
constraints:
  description: What became of each placement constraint on a former node ID.
  returned: with O(replaces)
  type: list
  elements: str
drained:
  description: What the drain was about. Null without O(availability=drain).
  returned: success
  type: dict
  contains:
    services: {description: Names of the services that had tasks on the node., type: list, elements: str}
    moved_first: {description: Names of those whose tasks run elsewhere before they stop there., type: list, elements: str}
    interrupted:
      description: Services that had no running task for a while, each with C(name) and C(seconds), measured every half second.
      type: list
      elements: dict
    stranded: {description: "Names of those that have no other place, see O(allow_stranded).", type: list, elements: str}
    containers:
      description:
        - Names of the containers that go on running on the node, because they are no tasks of the swarm. Null when the
          node is not the manager that was asked, since only its own engine knows them; see M(quorate.swarm.swarm_info).
      type: list
      elements: str
error:
  description: Kind of the error, such as V(refused), V(timed_out), V(quorum_lost), V(locked) or V(not_a_manager).
  returned: failure
  type: str
error_details:
  description: Facts about the error.
  returned: failure
  type: dict
"""

import typing as t

from ..module_utils.argspec import DOCKER, VOLUMES
from ..module_utils.module import run
from ..module_utils.operations.nodes.change import CHANGES, NodeChange

ARGUMENTS: dict[str, t.Any] = {
    "node": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "role": {"type": "str", "choices": ["manager", "worker"]},
    "availability": {"type": "str", "choices": ["active", "pause", "drain"]},
    "avoid": {"type": "list", "elements": "str", "default": []},
    "allow_stranded": {"type": "bool", "default": False},
    "labels": {"type": "dict"},
    "replaces": {"type": "list", "elements": "str"},
    "step_down": {"type": "bool", "default": False},
    "force": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 300},
}


def main() -> None:
    exclusive = [("step_down", name) for name in CHANGES[:-1]] + [("replaces", name) for name in CHANGES]
    run(lambda host: NodeChange(host).run(), {**DOCKER, **VOLUMES, **ARGUMENTS}, mutually_exclusive=exclusive)


if __name__ == "__main__":
    main()
