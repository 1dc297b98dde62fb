#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_services
short_description: "Internal: stop services for a restore"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Scaling a service to 0 and back can move its tasks away from their volumes. This module records a node for each task when
    it stops a service, and starts the task there.
  - The record is in labels of the service, so a later run can finish an interrupted one. It runs on a manager.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.timeouts.wait
  - quorate.swarm.attributes
options:
  state:
    description:
      - V(stopped) scales replicated services to 0, and takes global ones off O(services[].nodes). It does not wait.
      - V(started) undoes that, and waits until the tasks run. A service whose tasks do not run stays confined to its nodes.
    type: str
    required: true
    choices: [stopped, started]
  services:
    description: The services.
    type: list
    elements: dict
    required: true
    suboptions:
      id: {description: Its ID., type: str, required: true}
      nodes:
        description: Node IDs. For a replicated service, one for each task, in the order of the slots.
        type: list
        elements: str
        required: true
      constraints: {description: Placement constraints that replace those of the service for good., type: list, elements: str}
      activity:
        description:
          - What the service was doing when the stop was planned. With V(running), it is not stopped if it has finished since.
          - With V(resting), V(failing) or V(never started), its tasks are placed but not waited for.
            A V(resting) job starts once the other services run.
        type: str
        version_added: 1.2.0
      former_nodes:
        description: The nodes of the slots before the restore. They are recorded, so that it can be cancelled.
        type: list
        elements: str
        version_added: 1.1.0
      recovery_point: {description: Replaces O(recovery_point) for this service., type: str, version_added: 1.1.0}
      choice: {description: Which copies are restored. It is recorded for a rerun., type: dict, version_added: 1.2.0}
      replicas:
        description: The replicas that the service had when O(services[].nodes) was chosen. If they have changed, the new number stays.
        type: int
        version_added: 1.1.0
  recovery_point:
    description:
      - ID of the recovery point that is restored. It is recorded with O(state=stopped).
      - If it is given with O(state=started), a service that has been deployed since the stop must run on O(services[].nodes) too.
    type: str
seealso:
  - module: quorate.swarm.swarm_data_restore
"""

EXAMPLES = r"""
- name: Stop the database, to start it again on the worker
  quorate.swarm.swarm_data_services:
    state: stopped
    recovery_point: 20260131T020304Z
    services: [{id: "{{ database_id }}", nodes: ["{{ worker_id }}"]}]
"""

RETURN = r"""
services: {description: Names of the services that were stopped or started., returned: success, type: list, elements: str}
"""

import typing as t

from ..module_utils.argspec import DOCKER, WAIT
from ..module_utils.engine.survey import survey
from ..module_utils.module import Host, run
from ..module_utils.operations.restore_data import services
from ..module_utils.results.data_restore import DataServicesResult

SERVICE: dict[str, t.Any] = {
    "id": {"type": "str", "required": True},
    "nodes": {"type": "list", "elements": "str", "required": True},
    "constraints": {"type": "list", "elements": "str"},
    "activity": {"type": "str"},
    "former_nodes": {"type": "list", "elements": "str"},
    "recovery_point": {"type": "str"},
    "choice": {"type": "dict"},
    "replicas": {"type": "int"},
}
ARGUMENTS: dict[str, t.Any] = {
    "state": {"type": "str", "required": True, "choices": ["stopped", "started"]},
    "services": {"type": "list", "elements": "dict", "required": True, "options": SERVICE},
    "recovery_point": {"type": "str"},
}


def change(host: Host) -> DataServicesResult:
    survey(host.engine).require_manager()
    step = services.stop if host.params["state"] == "stopped" else services.start
    return step(host, host.params["services"], host.params["recovery_point"])


def main() -> None:
    run(change, {**DOCKER, **WAIT, **ARGUMENTS}, required_if=[("state", "stopped", ["recovery_point"])])


if __name__ == "__main__":
    main()
