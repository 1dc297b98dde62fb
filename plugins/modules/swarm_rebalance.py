#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_rebalance
short_description: Spread the tasks of uneven Docker Swarm services anew
version_added: 0.1.0
description:
  - Swarm places a task once. A node that was drained, restarted or added stays empty until its services are updated. This module
    finds the services whose tasks are not where the scheduler would put them today, and gives them an even spread.
  - Even services, global ones and jobs are never touched.
  - An uneven service with local data is left alone. When O(services) has its exact name, the module refuses before any change.
  - One service is changed at a time, and the next one only when the tasks of this one run. When an update is paused or rolled
    back, the services after it are left alone.
  - It refuses while a node is neither ready nor down, because tasks on such a node count as running although they may not.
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
    description: Services to rebalance, by name or ID. V(*) stands for any text, so alone for all services.
    type: list
    elements: str
    default: []
  labels:
    description: Rebalance the services that have one of these labels, given as C(KEY) or C(KEY=VALUE).
    type: list
    elements: str
    default: []
  all:
    description: Rebalance all services. Deprecated, use V(*) in O(services) instead.
    type: bool
    default: false
  method:
    description:
      - V(force_update) restarts all tasks of a service by a rolling update, as C(docker service update --force) does. The
        update configuration of the service says how many at a time, in which order, and what happens when a new task fails.
      - V(scale) starts as many tasks more as are in the wrong place, and then takes the number of replicas back. Only tasks that
        have to move are stopped; but for a moment the service has more than its replicas.
    type: str
    choices: [force_update, scale]
    default: force_update
  minimum_moves:
    description: Touch a service only when at least so many of its tasks are in the wrong place.
    type: int
    default: 1
  wait_timeout:
    description:
      - Seconds to wait for the next task of a service to run. To them come the delay and the monitor time in its update
        configuration, and the time that its tasks have to stop.
notes:
  - Run it on one manager of the swarm, one run at a time.
  - A forced update counts C(ForceUpdate) in the service up. A tool that writes the whole service without this number restarts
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

- name: See which services of the swarm are uneven, and how they would be
  quorate.swarm.swarm_rebalance:
    services: ["*"]
  check_mode: true
  diff: true

- name: Rebalance what says that it may be restarted, when it is worth it
  quorate.swarm.swarm_rebalance:
    labels: [rebalance=true]
    minimum_moves: 2
"""

RETURN = r"""
services:
  description: What became of the services that were chosen and reached, by name.
  returned: always
  type: list
  elements: dict
  contains:
    id: {description: Service ID., type: str}
    name: {description: Its name., type: str}
    outcome:
      description:
        - V(even) - nothing to do.
        - V(uneven) - fewer than O(minimum_moves) tasks are in the wrong place.
        - V(rebalanced) - it was spread anew, or in check mode would be.
        - V(still_uneven) - it was restarted, but the scheduler has put tasks in the wrong place again.
        - V(failed) - the run stopped here; RV(services[].reason) says why.
        - V(local_data) - its tasks would leave their volumes behind; it was left alone.
        - V(global), V(job) - Swarm itself says where its tasks are.
        - V(updating), V(paused), V(unsettled) - an update is running, the last one failed, or not all of its tasks run; it was
          left alone.
        - V(not_judged) - where its tasks may go depends on generic resources or cluster volumes, or there is no room for all
          of them; it was left alone.
      type: str
      sample: rebalanced
    reason: {description: "More about RV(services[].outcome); empty when there is nothing to say.", type: str}
    moves: {description: How many tasks were in the wrong place., type: int}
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
    "all": {"type": "bool", "default": False},
    "method": {"type": "str", "choices": ["force_update", "scale"], "default": "force_update"},
    "minimum_moves": {"type": "int", "default": 1},
}


def rebalance(host: Host) -> RebalanceResult:
    if host.params["all"]:
        host.warn("The option all is deprecated. Use services: '*' instead.")
        host.params["services"] = [*host.params["services"], "*"]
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
    return RebalanceResult(operation.changed, services, operation.unmatched_labels, diff)


def main() -> None:
    run(rebalance, {**DOCKER, **WAIT, **VOLUMES, **ARGUMENTS})


if __name__ == "__main__":
    main()
