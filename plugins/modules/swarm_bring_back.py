#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_bring_back
short_description: Recreate removed objects of a Docker Swarm, or those of another swarm
version_added: 0.1.0
description:
  - Finds removed objects in the raft log of this manager, or in an archive, and creates them again as they were, the values of secrets
    included. Secrets, configs and networks that a service needs, and that are missing too, come with it.
  - What exists is not changed, but for a service that O(objects) names in full. It gets back what it was in O(archive).
  - What refers to an object by its ID gets the ID that an object of that name has now. Constraints on a node that has a new ID
    are carried over by its host name.
  - A task with a local volume or a writable bind mount starts on the node that has its data. For that, its service has temporary constraints
    until it runs, and a node may be paused for a moment. The next run removes what an interrupted one has left.
  - For what the objects were, it starts a private engine for some seconds, without a network, which runs none of their tasks and leaves
    nothing behind. Values of secrets are on no disk outside of its private folder, and in no output.
  - IDs, times, virtual addresses, and ports and address ranges that the swarm has chosen are not the same afterwards. A job runs again.
  - With O(everything) it creates in this swarm what the archive of another one has, and gives nodes and swarm the settings that they had there.
    The other swarm may go on.
  - In check mode it finds out what it would create, and whether the ports and addresses for that are free.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.timeouts.wait
  - quorate.swarm.volumes
  - quorate.swarm.attributes
options:
  objects:
    description:
      - What to bring back, written as C(KIND/NAME), such as V(secret/db-password). The kinds are C(config), C(network), C(secret), C(service)
        and C(stack).
      - Of a stack, these are the services that were removed since it was deployed last, and what was removed with them.
      - With O(everything), only these are created, with what they need. When it is empty, all are.
    type: list
    elements: str
    required: true
  archive:
    description: An archive of the swarm in which to look for them, instead of the log of this manager.
    type: path
  archive_name:
    description: What errors call the archive, where O(archive) is a temporary copy.
    type: str
  allow_other_swarm:
    description: Accept an O(archive) of another swarm. O(everything) always does.
    type: bool
    default: false
  volumes:
    description:
      - The names of the volumes on each node, by node ID, as M(quorate.swarm.swarm_info) gathers them.
      - A node that is missing here is assumed to still have the data of the tasks that last ran on it.
    type: dict
    default: {}
  everything:
    description:
      - Create all that is in O(archive) and not in this swarm, but for jobs that O(objects) does not name as C(service/NAME), because they would run again.
      - Labels and availability of nodes come with it, by their host names, and the settings of the swarm that can be changed.
    type: bool
    default: false
  but:
    description: With O(everything), what is left out, written as in O(objects).
    type: list
    elements: str
    default: []
  start:
    description:
      - With O(everything), whether services get their tasks. With V(false) they are created without any, and a later run with V(true) gives
        them those that they had.
    type: bool
    default: true
  nodes:
    description: With O(everything), the host names of nodes that are called otherwise in this swarm, by their former ones.
    type: dict
    default: {}
  wait_timeout:
    description: Seconds to wait for the private engine, and then for the tasks of the services.
requirements:
  - cryptography and PyNaCl, to read the raft log
  - the Docker SDK for Python, and the programs C(dockerd), C(containerd), C(ip) and C(unshare)
seealso:
  - module: quorate.swarm.swarm_history
"""

EXAMPLES = r"""
- name: Bring a secret back that somebody has removed
  quorate.swarm.swarm_bring_back:
    objects: [secret/db-password]

- name: See what would come back of a stack from an archive
  quorate.swarm.swarm_bring_back:
    objects: [stack/shop]
    archive: /srv/swarm-backups/ARCHIVE.tar.gz
  check_mode: true
  register: found

- name: Give this swarm what another one had, without its tasks
  quorate.swarm.swarm_bring_back:
    objects: []
    everything: true
    archive: /srv/swarm-backups/ARCHIVE.tar.gz
    start: false
    nodes:
      old-worker1: worker1
"""

RETURN = r"""
objects:
  description:
    - What is created, in that order. Empty when all that was asked for is there.
    - With O(everything), what is there already follows, and has no time.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: "V(networks), V(secrets), V(configs) or V(services).", type: str}
    name: {description: Its name., type: str}
    time: {description: "When it was removed, or a little before. Where it was not removed yet, when it was changed last.", type: str}
    was_removed: {description: Whether the log has its removal. An archive may be from before that., type: bool}
    asked_for: {description: "Whether O(objects) names it, and not only a service needs it.", type: bool}
    exists: {description: "Whether it was there before, as a service that is set back, and with O(everything).", type: bool}
    released: {description: "Whether a service that was there gets the tasks that it had, see O(start).", type: bool}
    created: {description: "Whether it was created, or set back. Never in check mode.", type: bool}
    differences:
      description: The fields in which it is not what it was. V(Data) is the value of a secret or config, V(RegistryLogin) the login of a service.
      type: list
      elements: str
    held: {description: "Whether a service has no tasks until a later run, see O(start).", type: bool}
    resumed: {description: Whether it is a service whose placement an earlier run has left unfinished., type: bool}
    cannot_run: {description: Why a service can get no task in this swarm. Empty when it can., type: str}
    substitutions: {description: "What a service gets in place of what it had, such as a constraint or a secret.", type: list, elements: str}
    data: {description: "On which node, and with which local data, each task starts.", type: list, elements: str}
    stops_first: {description: Whether all tasks of a service stop before the new ones start., type: bool}
left_out:
  description: What was asked for and is not created.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: "As in RV(objects), or V(volumes) or V(settings).", type: str}
    name: {description: Its name., type: str}
    reason:
      description: V(job), V(excluded), V(ingress), V(cluster_volume), V(setting), or V(removed_separately) from its stack.
      type: str
replaced:
  description: The secrets and configs that were asked for and exist with another value, which they keep.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: V(secrets) or V(configs)., type: str}
    name: {description: Its name., type: str}
resumed_nodes:
  description: The host names of the nodes that an interrupted run has left paused, and that become active again.
  returned: success
  type: list
  elements: str
source_cluster_id:
  description: The ID of the swarm from which the objects come.
  returned: success
  type: str
nodes:
  description: The nodes of the former swarm.
  returned: with O(everything)
  type: list
  elements: dict
  contains:
    name: {description: Its host name in this swarm., type: str}
    exists: {description: Whether this swarm has such a node., type: bool}
    changes: {description: The fields that are changed., type: list, elements: str}
settings:
  description: The settings of the swarm that are changed.
  returned: with O(everything)
  type: list
  elements: str
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, ESCROW, UNLOCK_KEYS, VOLUMES, WAIT
from ..module_utils.module import run
from ..module_utils.operations.objects.bring_back import BringBack
from ..module_utils.operations.objects.replay import Replay

ARGUMENTS: dict[str, t.Any] = {
    "objects": {"type": "list", "elements": "str", "required": True},
    "archive": {"type": "path"},
    "archive_name": {"type": "str"},
    "allow_other_swarm": {"type": "bool", "default": False},
    "volumes": {"type": "dict", "default": {}},
    "everything": {"type": "bool", "default": False},
    "but": {"type": "list", "elements": "str", "default": []},
    "start": {"type": "bool", "default": True},
    "nodes": {"type": "dict", "default": {}},
}


def main() -> None:
    run(
        lambda host: (Replay if host.params["everything"] else BringBack)(host).run(),
        {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **VOLUMES, **WAIT, **ARGUMENTS},
        required_if=[("everything", True, ["archive"])],
    )


if __name__ == "__main__":
    main()
