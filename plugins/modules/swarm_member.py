#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_member
short_description: Make this host a manager or a worker of a Docker Swarm, or take it out
version_added: 0.1.0
description:
  - Joins a swarm, creates one, or leaves.
  - The role of a host that is in the swarm already is changed from a manager, with M(quorate.swarm.swarm_node).
  - It waits until this host is what it should be. A manager has the node list then, and is reachable in it.
  - Where the swarm had one manager, and its engine is older than 23.0, the second one gets the raft log at 64 KB a second. Until it
    has all of it, the swarm has no quorum.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.wait
  - quorate.swarm.attributes
attributes:
  check_mode:
    details:
      - Whether the token and the addresses are right is not tried, but for O(rejoin) whether a manager answers.
  diff_mode:
    support: full
options:
  state:
    description:
      - V(manager) and V(worker) join with O(join_token) and O(remote_addresses), or create a swarm with O(init).
      - V(absent) leaves. This deletes the state of the swarm on this host. The managers go on listing the node, until it
        is removed with M(quorate.swarm.swarm_node). A manager must be demoted first.
    type: str
    required: true
    choices: [manager, worker, absent]
  join_token:
    description: The token to join with, of a manager or of a worker as O(state) says.
    type: str
  remote_addresses:
    description: Managers of the swarm to join, each as address and port, such as V(10.0.0.11:2377). One that answers will do.
    type: list
    elements: str
    default: []
  advertise_address:
    description:
      - The address at which the other nodes reach this host, as address or interface with an optional port. By default the
        engine chooses it, and refuses where it has a choice.
      - Of a manager it must never change.
    type: str
    default: ""
  listen_address:
    description:
      - The address or interface to listen on, with an optional port.
      - By default V(0.0.0.0:2377), or with O(rejoin) that of the previous node.
    type: str
    default: ""
  data_path_address:
    description: The address or interface for the traffic of overlay networks, when it is another one.
    type: str
    default: ""
  availability:
    description: The availability with which a new node starts, by default V(active). An existing node is not changed.
    type: str
    choices: [active, pause, drain]
  cluster_id:
    description:
      - ID of the swarm that is meant. A host that is in another one is refused for O(state=manager) and O(state=worker),
        and left alone for O(state=absent). By default any swarm is taken for the right one.
    type: str
  init:
    description: With O(state=manager), create a new swarm when this host is in none.
    type: bool
    default: false
  autolock:
    description:
      - With O(init), lock the managers of the new swarm after a restart. Keep the unlock key before anything else, as
        M(quorate.swarm.swarm_unlock_key) does; it is not returned here.
    type: bool
    default: false
  force:
    description:
      - With O(state=absent), leave although this host is a manager, is locked, or its swarm has no quorum.
      - A manager that leaves so stays in the quorum as an unreachable member until it is removed. The last manager takes
        the whole swarm with it.
      - Where the engine does not answer, its state is put aside instead, see RV(quarantine) and O(start_engine).
    type: bool
    default: false
  start_engine:
    description: With O(state=absent), start a stopped engine after its state was put aside. With V(false) it stays stopped.
    type: bool
    default: true
  rejoin:
    description:
      - With O(state=manager) and O(state=worker), leave the swarm first, whatever the state of this host is, and join it anew. For a
        host that the managers have given up, or that does not find them any more.
      - A host that is a reachable manager of O(cluster_id) stays as it is. Demote it first with M(quorate.swarm.swarm_node).
      - The new node keeps the advertised address and port, the listen address and the data path address of the previous one,
        unless they are given. Standalone containers are reconnected to their overlay networks.
      - Both are recorded in C(quorate-swarm-rejoin.json) beside the state directory until the rejoin is finished, so a later run
        with the same O(cluster_id) continues an interrupted one.
    type: bool
    default: false
  finish_rejoin:
    description:
      - Reconnect the standalone containers after a rejoin, and remove its record.
      - The previous node holds the IP addresses of these containers until it is removed. So set this to V(false), replace that node
        with M(quorate.swarm.swarm_node), and run this module again without O(rejoin).
    type: bool
    default: true
seealso:
  - module: quorate.swarm.swarm_node
  - module: quorate.swarm.swarm_info
"""

EXAMPLES = r"""
- name: Create a swarm on the first host
  quorate.swarm.swarm_member:
    state: manager
    init: true
    advertise_address: 10.0.0.11

- name: Join as a manager
  quorate.swarm.swarm_member:
    state: manager
    join_token: "{{ manager_token }}"
    remote_addresses: ["10.0.0.11:2377"]
    advertise_address: 10.0.0.12

- name: Take a worker out of the swarm
  quorate.swarm.swarm_member:
    state: absent
  register: left

- name: Remove its node
  quorate.swarm.swarm_node:
    node: "{{ left.previous_node_id }}"
    state: absent
  delegate_to: manager1
  when: left is changed
"""

RETURN = r"""
state: {description: "What this host is afterwards, V(manager), V(worker) or V(absent).", returned: success, type: str}
node_id:
  description: ID of this host's node; null when it is in no swarm, and for one that would join, in check mode.
  returned: success
  type: str
previous_node_id: {description: ID that its node had before; null when it was in no swarm., returned: success, type: str}
cluster_id:
  description: ID of its swarm; null when it is in none. Null also on a worker where C(cryptography) is missing.
  returned: success
  type: str
address: {description: The address of this host as it is known to the swarm., returned: success, type: str}
rejoin_unfinished: {description: Whether a rejoin still needs a run with O(finish_rejoin=true)., returned: success, type: bool}
nodes:
  description: All nodes, as in RV(quorate.swarm.swarm_info#module:nodes). Null unless this host is a manager.
  returned: success
  type: list
  elements: dict
error: {description: "Kind of the error, such as V(refused) or V(timed_out).", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
quarantine:
  description: Where the state of an engine that did not answer was put aside, or null.
  returned: success
  type: str
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, WAIT
from ..module_utils.module import run
from ..module_utils.operations.nodes.join_leave import ensure_membership

ARGUMENTS: dict[str, t.Any] = {
    "state": {"type": "str", "required": True, "choices": ["manager", "worker", "absent"]},
    "join_token": {"type": "str", "no_log": True},
    "remote_addresses": {"type": "list", "elements": "str", "default": []},
    "advertise_address": {"type": "str", "default": ""},
    "listen_address": {"type": "str", "default": ""},
    "data_path_address": {"type": "str", "default": ""},
    "availability": {"type": "str", "choices": ["active", "pause", "drain"]},
    "cluster_id": {"type": "str"},
    "init": {"type": "bool", "default": False},
    "autolock": {"type": "bool", "default": False},
    "force": {"type": "bool", "default": False},
    "start_engine": {"type": "bool", "default": True},
    "rejoin": {"type": "bool", "default": False},
    "finish_rejoin": {"type": "bool", "default": True},
}


def main() -> None:
    run(
        ensure_membership,
        {**DOCKER, **DAEMON, **WAIT, **ARGUMENTS},
        mutually_exclusive=[("init", "join_token")],
        required_if=[("rejoin", True, ("join_token", "cluster_id"))],
    )


if __name__ == "__main__":
    main()
