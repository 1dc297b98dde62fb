#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_rebalance
short_description: Spread tasks evenly over the nodes
version_added: 0.1.0
description:
  - Swarm does not move running tasks, so a drained, restarted or new node stays empty until services are updated. This module
    finds the services whose spread differs from what the scheduler would choose now, and rebalances them.
  - A service that is even in itself moves if that takes a task to a node with at least two tasks fewer in total. If the update
    would stop all its tasks at once, as with one replica, O(services) must have its exact name. The same holds if it has a bind mount,
    or an image without a digest, which another node may lack. A port in host mode rules such a move out. Global services and jobs never move.
  - An uneven service with local data, or with files in an anonymous volume, is skipped. If O(services) has its exact name, the module fails before any change.
  - Services are updated one at a time, each until its tasks run. The module stops if an update is paused or rolled back.
  - It fails while a node is neither ready nor down, because the state of that node's tasks is unknown.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.timeouts.wait
  - quorate.swarm.volumes
  - quorate.swarm.attributes
attributes:
  diff_mode:
    support: full
  idempotent:
    support: partial
    details:
      - With C(order=start-first) in the update configuration of a service, the scheduler may leave it uneven, and the next run
        tries again.
options:
  services:
    description: Services to rebalance, by name or ID. V(*) is a wildcard, and alone selects all.
    type: list
    elements: str
    default: []
  labels:
    description: Rebalance the services that have one of these labels, given as C(KEY) or C(KEY=VALUE).
    type: list
    elements: str
    default: []
  method:
    description:
      - V(force_update) restarts all tasks, like C(docker service update --force). The service's update configuration sets the
        parallelism, order and failure action.
      - V(scale) adds one replica per misplaced task, then scales back. Only misplaced tasks stop, but the service briefly has
        extra replicas.
    type: str
    choices: [force_update, scale]
    default: force_update
  minimum_moves:
    description: Rebalance a service only if at least this many of its tasks are misplaced.
    type: int
    default: 1
  anonymous_volumes:
    description:
      - For the ID of each node, the value C(workloads.anonymous_volumes) that M(quorate.swarm.swarm_info) returns on that node.
      - A service with a task on any other node moves only if this manager has its image, and neither the image nor the spec
        gives it an anonymous volume.
    type: dict
    default: {}
    version_added: 2.0.0
  wait_timeout:
    description:
      - Seconds to wait for each new task, in addition to the service's update delay, monitor period and stop grace period.
notes:
  - Run it on one manager of the swarm, one run at a time.
  - A forced update increments the service's C(ForceUpdate). A tool that writes the whole service without this number restarts
    its tasks once more at its next change. C(docker stack deploy) of Docker 18.06 and newer keeps the number.
  - After a forced update, C(docker service rollback) undoes that update, not the change before it.
seealso:
  - module: quorate.swarm.swarm_info
  - module: quorate.swarm.swarm_node
"""

EXAMPLES = r"""
- name: Spread two services over the nodes that have come back
  quorate.swarm.swarm_rebalance:
    services: [web, api]

- name: Preview the new spread of all uneven services
  quorate.swarm.swarm_rebalance:
    services: ["*"]
  check_mode: true
  diff: true

- name: Rebalance labelled services with at least two misplaced tasks
  quorate.swarm.swarm_rebalance:
    labels: [rebalance=true]
    minimum_moves: 2
"""

RETURN = r"""
services:
  description: The outcome for each selected service that was processed, sorted by name.
  returned: always
  type: list
  elements: dict
  contains:
    id: {description: Service ID., type: str}
    name: {description: Its name., type: str}
    outcome:
      description:
        - V(even) - nothing to do.
        - V(uneven) - fewer than O(minimum_moves) tasks are misplaced.
        - V(crowded) - skipped, although it would relieve a node, because that needs its exact name and O(method=force_update).
        - V(rebalanced) - the tasks were redistributed, or would be in check mode.
        - V(still_uneven) - the tasks were restarted, but the scheduler placed them unevenly again.
        - V(failed) - the run stopped here, see RV(services[].reason).
        - V(local_data) - skipped, because tasks would leave their volumes behind, or may lose the files in an anonymous one.
        - V(global), V(job) - skipped because of the service mode.
        - V(updating), V(paused), V(unsettled) - skipped, because an update is running, the last one failed, or not all tasks run.
        - V(not_judged) - skipped, because placement depends on generic resources or cluster volumes, or capacity is insufficient.
      type: str
      sample: rebalanced
    reason: {description: Details of the outcome. May be empty., type: str}
    moves: {description: Number of misplaced tasks., type: int}
    before:
      description: Number of tasks by host name, on the nodes that have one or may have one.
      type: dict
      sample: {manager1: 3, worker1: 0, worker2: 3}
    after:
      description: The same afterwards, or as expected in check mode. Null for RV(services[].outcome=failed).
      type: dict
      sample: {manager1: 2, worker1: 2, worker2: 2}
unmatched_labels:
  description: The entries of O(labels) that no service has.
  returned: success
  type: list
  elements: str
underused_nodes:
  description: The total number of tasks by host name, on the nodes to which the V(crowded) services would move.
  returned: success
  type: dict
  version_added: 1.5.0
error:
  description: Kind of the error, such as V(update_failed), V(timed_out), V(refused), V(unsettled) or V(quorum_lost).
  returned: failure
  type: str
error_details:
  description: Facts about the error. For V(update_failed), C(service), C(update_state) and C(task_errors).
  returned: failure
  type: dict
"""

import typing as t

from ..module_utils.argspec import DOCKER, VOLUMES, WAIT
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.operations.workloads.rebalance import Rebalance
from ..module_utils.results.rebalance import BalanceDiff, RebalanceResult

ARGUMENTS: dict[str, t.Any] = {
    "services": {"type": "list", "elements": "str", "default": []},
    "labels": {"type": "list", "elements": "str", "default": []},
    "method": {"type": "str", "choices": ["force_update", "scale"], "default": "force_update"},
    "minimum_moves": {"type": "int", "default": 1},
    "anonymous_volumes": {"type": "dict", "default": {}},
}


def rebalance(host: Host) -> RebalanceResult:
    if not (host.params["services"] or host.params["labels"]):
        raise Refused("rebalance services", "none is named", "Set services, where * stands for all, or labels")
    operation = Rebalance(host)
    services = operation.results
    try:
        operation.run()
    finally:
        diff = BalanceDiff(
            before={service.name: service.before or "unknown" for service in services},
            after={service.name: service.after or "unknown" for service in services},
        )
        host.report(RebalanceResult(operation.changed, services, diff=diff))
    return RebalanceResult(operation.changed, services, operation.unmatched_labels, diff, operation.underused_nodes)


def main() -> None:
    run(rebalance, {**DOCKER, **WAIT, **VOLUMES, **ARGUMENTS})


if __name__ == "__main__":
    main()
