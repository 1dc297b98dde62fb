#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_node
short_description: Promote, demote, drain or remove a node
version_added: 0.1.0
description:
  - Promotes, demotes, labels or removes a node, sets its availability, or makes the leader step down.
  - Runs on a manager. The target node does not have to be running.
  - A manager is demoted or removed only if the remaining managers keep the quorum. No option overrides this.
  - A change of role or labels is refused when a placement constraint would then move a task away from its local data.
  - Waits for the change to take effect. A promoted node must be a reachable manager. The tasks of a drained node must
    have stopped and be running elsewhere.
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
      - The node, by ID or unique host name. A host that has rejoined may have several nodes with the same name.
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
      - Whether the node receives tasks. V(drain) also moves its current tasks. If that takes longer than
        O(wait_timeout), the module restores the previous availability and fails.
      - A drain is refused when a task would start on another node without its local data. Running jobs are waited for first.
      - Standalone containers are not moved. See RV(drained.containers).
    type: str
    choices: [active, pause, drain]
  avoid:
    description:
      - With O(availability=drain), nodes that will be drained too and therefore cannot take over tasks, by ID or host
        name. They are paused while the tasks move.
    type: list
    elements: str
    default: []
  allow_stranded:
    description:
      - With O(availability=drain), drain the node even if no other node can run some of its tasks. These tasks stop and
        stay pending. The module then waits only 15 seconds for running jobs. The drain stops those that are not in a job mode.
    type: bool
    default: false
  labels:
    description: Node labels to set. Other labels are kept. A label whose value is null is removed.
    type: dict
  replaces:
    description:
      - IDs of the former nodes of the same host. Unless the node has its own labels or availability, it inherits them
        from the first former node that has any. The former nodes are then removed.
      - A node that is paused and has no labels inherits too.
      - O(labels) and O(availability) are applied on top of that, before the former nodes are removed. The module does
        not wait for a drain then.
      - Constraints on their IDs are changed to the new ID, unless that would rerun a job or resume a paused update.
      - Even with an empty list, nodes with the same host name and address count as former nodes if they are down and
        not raft members. The module waits until the new node is ready.
      - Entries of the same role that an interrupted join has left without a host name are removed too, unless they register
        within 30 seconds.
    type: list
    elements: str
  step_down:
    description:
      - If the node is the leader, make it step down. It is demoted, and promoted again once another manager leads.
      - The management API stays available, whereas stopping the leader blocks it on all managers for 10 to 20 seconds.
      - Tasks that are constrained to managers restart. Those with local data are held on the node meanwhile.
      - The module must run on a different manager.
    type: bool
    default: false
  force:
    description:
      - With O(state=absent), remove a node that is not down. Its engine still acts as a member until it leaves.
    type: bool
    default: false
  wait_timeout:
    description:
      - Seconds to wait for a change to take effect. A drain takes at least as long as the slowest task takes to stop.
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

- name: Set the zone of a manager and drain it
  quorate.swarm.swarm_node:
    node: "{{ swarm.node.id }}"
    availability: drain
    labels:
      zone: a
      rack:
  delegate_to: manager1

- name: Make the leader step down before maintenance
  quorate.swarm.swarm_node:
    node: "{{ swarm.quorum.leader }}"
    step_down: true
  delegate_to: manager2

- name: Remove a manager that is permanently lost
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
    state: {description: "Last observed state, such as V(ready), V(down) or V(unknown).", type: str}
    leader: {description: Always V(false) afterwards., returned: with O(step_down), type: bool}
constraints:
  description: The outcome for each placement constraint on a former node ID.
  returned: with O(replaces)
  type: list
  elements: str
drained:
  description: The services and containers affected by the drain. Null without O(availability=drain).
  returned: success
  type: dict
  contains:
    services: {description: Names of the services that had tasks on the node., type: list, elements: str}
    moved_first: {description: Services whose replacement tasks start before the old ones stop., type: list, elements: str}
    interrupted:
      description: Services that had no running task for a while, each with C(name) and C(seconds), measured every half second.
      type: list
      elements: dict
    stranded: {description: Services that no other node can run. See O(allow_stranded)., type: list, elements: str}
    containers:
      description:
        - Standalone containers that keep running on the node. Null unless the module ran on that node, because only its
          own engine lists them. See M(quorate.swarm.swarm_info).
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
    exclusive = [("step_down", name) for name in CHANGES[:-1]] + [("replaces", "role"), ("replaces", "step_down")]
    run(lambda host: NodeChange(host).run(), {**DOCKER, **VOLUMES, **ARGUMENTS}, mutually_exclusive=exclusive)


if __name__ == "__main__":
    main()
