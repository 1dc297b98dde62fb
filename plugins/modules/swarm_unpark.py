#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_unpark
short_description: "Internal: release parked services"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - M(quorate.swarm.swarm_restore) and M(quorate.swarm.swarm_recover) park services with local data, so that Swarm cannot start
    their tasks on empty volumes. This module starts each stopped task on the node with its data and restores the spec of the
    service. Running tasks are not restarted.
  - A service stays parked while the data of one of its tasks is missing. The module does not fail then; see RV(waiting).
  - It also releases the holds that an archive or an interrupted run has left.
  - It runs on a manager.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.wait
  - quorate.swarm.volumes
  - quorate.swarm.parking
  - quorate.swarm.attributes
options:
  release:
    description:
      - With V(false), the module only starts the services whose data is all on one ready node, and does not wait for them.
        They stay parked until a later call, and the returned lists are empty.
    type: bool
    default: true
    version_added: 1.2.0
notes:
  - A node that is not in O(host_storage) counts as having its data only if it has kept its node ID. The module gives it
    30 seconds to report its tasks.
seealso:
  - module: quorate.swarm.swarm_storage_info
  - module: quorate.swarm.swarm_hold
"""

EXAMPLES = r"""
- name: Release the services whose nodes are back
  quorate.swarm.swarm_unpark:

- name: Give up the lost cache, and keep waiting for all other data
  quorate.swarm.swarm_unpark:
    disposable_volumes: [shop_cache]
"""

RETURN = r"""
found: {description: Whether anything was parked or held., returned: success, type: bool}
released: {description: Names of the services that were released., returned: success, type: list, elements: str}
waiting:
  description: The replicas for which a service stays parked.
  returned: success
  type: list
  elements: dict
  contains:
    service: {description: Name of the service., type: str}
    slot: {description: Number of the replica., type: int}
    node: {description: Host name of the node where it ran last., type: str}
    data: {description: Its local volumes and bind mounts., type: list, elements: str}
    message: {description: "All of this as a sentence, with the reason.", type: str}
started_empty:
  description: The replicas that O(allow_empty_volumes) has released without their data, in the form of RV(waiting).
  returned: success
  type: list
  elements: dict
paths:
  description: The bind mounts of the parked services, for M(quorate.swarm.swarm_storage_info).
  returned: success
  type: list
  elements: str
wanted_tasks:
  description: The task IDs of each parked service with local data, for M(quorate.swarm.swarm_storage_info).
  returned: success
  type: dict
"""

from ..module_utils.argspec import DAEMON, DOCKER, VOLUMES, WAIT
from ..module_utils.engine.services.host_storage import HOST_STORAGE, HostStorage
from ..module_utils.engine.services.storage import Policy
from ..module_utils.engine.survey import survey
from ..module_utils.module import Host, run
from ..module_utils.operations.recovery.unpark import Unpark
from ..module_utils.results.unpark import UnparkResult


def unpark(host: Host) -> UnparkResult:
    hosts = [HostStorage.from_facts(facts) for facts in host.params["host_storage"]]
    survey(host.engine).require_manager()
    parked = Unpark(host, Policy.from_options(host.params), hosts)
    return parked.run() if host.params["release"] else parked.start_early()


def main() -> None:
    run(unpark, {**DOCKER, **DAEMON, **WAIT, **VOLUMES, **HOST_STORAGE, "release": {"type": "bool", "default": True}})


if __name__ == "__main__":
    main()
