#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_bring_back
short_description: Recreate removed swarm objects
version_added: 0.1.0
description:
  - Recreates removed objects, including secret values, from this manager's raft log or from an archive. Missing secrets, configs
    and networks that a service needs are recreated too.
  - With O(at), services are also reverted. Without it, only a service given by its full name in O(objects) is reverted, to its
    version in O(archive).
  - References by ID resolve to the object that now has the same name. Constraints on a node with a new ID are matched by host
    name.
  - A task with a local volume or a writable bind mount starts on the node that has its data. Its service has temporary
    constraints until it runs, and a node may be paused briefly. The next run cleans up after an interrupted one.
  - The old specs are read with a temporary, isolated engine that has no network and runs no tasks. Secret values never appear in
    output or on disk outside that engine's private directory.
  - IDs, timestamps, virtual IPs, and automatically assigned ports and subnets are not preserved.
  - A finished job would run again, so it is skipped unless O(objects) lists it as a service.
  - With O(everything), the module recreates another swarm's objects, node settings and swarm settings. That swarm may keep
    running.
  - Check mode reports what would be created, and verifies that the ports and subnets are free.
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
      - Objects to recreate, as C(KIND/NAME), such as V(secret/db-password). The kinds are C(config), C(network), C(secret),
        C(service) and C(stack).
      - A stack selects the services removed since its last deployment, and the objects removed with them.
      - With O(everything), only these objects and their dependencies are created. An empty list selects all.
    type: list
    elements: str
    required: true
  at:
    description:
      - Return the objects to their state at a time, a log index, C(before:KIND/NAME), or V(latest) for the end of the log.
      - Nodes get back the labels that the constraints need. A secret or config whose name has another value gets a new name.
    type: str
    version_added: 2.0.0
  step:
    description:
      - With O(at), V(survey) only finds the point, and V(stop) only stops the services that use O(restored), and those in O(stop).
    type: str
    choices: [all, survey, stop]
    default: all
    version_added: 2.0.0
  stop:
    description: Services that may be stopped if they are in the way. Check mode lists them in RV(in_the_way) and does not fail.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  allow_older_image:
    description: Run a former image on data that another has used since. Check mode lists it in RV(newer_data) and does not fail.
    type: bool
    default: false
    version_added: 2.0.0
  restored:
    description: The volumes and paths that get their content from a backup, as the services name them.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  archive:
    description: Archive to read instead of this manager's log.
    type: path
  archive_name:
    description: Name of the archive in error messages, if O(archive) is a temporary copy.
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
  host_storage:
    description:
      - What M(quorate.swarm.swarm_storage_info) returns as C(storage) on each node.
      - With it, a task that Swarm had moved away from its data starts on that data again, and not where it last ran.
    type: list
    elements: dict
    default: []
    version_added: 1.1.0
  everything:
    description:
      - Create all objects of O(archive) that this swarm lacks. Jobs would run again, so they are skipped unless O(objects) lists
        them as C(service/NAME).
      - Also applies node labels and availability, matched by host name, and the swarm settings that can be updated.
    type: bool
    default: false
  but:
    description: With O(everything), objects to skip, in the same form as O(objects).
    type: list
    elements: str
    default: []
  start:
    description:
      - With O(everything), whether to start the services. V(false) creates them without tasks, and a later run with V(true)
        starts them.
    type: bool
    default: true
  nodes:
    description: With O(everything), maps old host names to new ones.
    type: dict
    default: {}
  wait_timeout:
    description: Seconds to wait for the isolated engine, and then for the services' tasks.
requirements:
  - cryptography, PyNaCl and crc32c, to read the raft log
  - the Docker SDK for Python, and the programs C(dockerd), C(containerd), C(ip) and C(unshare)
seealso:
  - module: quorate.swarm.swarm_history
"""

EXAMPLES = r"""
- name: Recreate a removed secret
  quorate.swarm.swarm_bring_back:
    objects: [secret/db-password]

- name: Preview the recreation of a stack from an archive
  quorate.swarm.swarm_bring_back:
    objects: [stack/shop]
    archive: /srv/swarm-backups/ARCHIVE.tar.gz
  check_mode: true
  register: found

- name: Recreate another swarm's objects without starting tasks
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
    - The objects in the order of their creation. Empty if all requested objects exist.
    - With O(everything), existing objects follow, without a time.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: "V(networks), V(secrets), V(configs) or V(services).", type: str}
    name: {description: Its name., type: str}
    time: {description: "Earliest possible time of the removal, or else the time of the last change.", type: str}
    was_removed: {description: Whether the log contains the removal. An archive may predate it., type: bool}
    asked_for: {description: Whether O(objects) selects the object. False for a dependency., type: bool}
    exists: {description: Whether the object already existed. Applies to reverted services and to O(everything)., type: bool}
    released: {description: "Whether an existing service is started, see O(start).", type: bool}
    created: {description: Whether the object was created or reverted. Never true in check mode., type: bool}
    differences:
      description:
        - Fields that differ from the original. V(Data) is the value of a secret or config, V(RegistryLogin) a service's login.
      type: list
      elements: str
    held: {description: "Whether a service has no tasks until a later run, see O(start).", type: bool}
    resumed: {description: Whether it is a service whose placement an earlier run has left unfinished., type: bool}
    cannot_run: {description: Why a service cannot run in this swarm. Empty if it can., type: str}
    substitutions: {description: "Replaced parts of a service, such as a constraint or a secret.", type: list, elements: str}
    data: {description: "On which node, and with which local data, each task starts.", type: list, elements: str}
    was_failing:
      description: Whether the service was failing or had never started, and is not waited for. False if O(objects) lists it.
      type: bool
      version_added: 1.2.0
    runs_early:
      description: Whether the service is a job that was between two runs, and runs as soon as it is started.
      type: bool
      version_added: 1.2.0
    replaces_tasks: {description: Whether a reverted service gets new tasks., type: bool, version_added: 2.0.0}
    mounted: {description: The targets of a service's named volumes and bind mounts., type: list, elements: str, version_added: 2.0.0}
    stops_first: {description: Whether all tasks of a service stop before the new ones start., type: bool}
    left_data:
      description: The volumes and paths that a reverted service no longer mounts. They keep their content.
      type: list
      elements: str
      version_added: 2.0.0
left_out:
  description: Requested objects that are not created or started.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: "As in RV(objects), or V(volumes) or V(settings).", type: str}
    name: {description: Its name., type: str}
    reason:
      description:
        - V(job), V(finished), V(excluded), V(ingress), V(cluster_volume), V(setting), or V(removed_separately) from its stack.
        - V(restoring) for a service that stays stopped until the playbook C(quorate.swarm.restore_data) has finished.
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
lacking_tasks:
  description: The names of the requested services that existed, and lacked running tasks although they should work.
  returned: success
  type: list
  elements: str
  version_added: 1.4.0
still_missing:
  description: The requested stacks whose last removed service is left out.
  returned: success
  type: list
  elements: str
  version_added: 2.0.0
detached:
  description: The services that are not changed, and still refer to the former ID of a requested object.
  returned: success
  type: list
  elements: str
  version_added: 2.0.0
in_the_way:
  description: The services that have to stop first.
  returned: success
  type: list
  elements: dict
  version_added: 2.0.0
  contains:
    name: {description: Its name., type: str}
    reasons: {description: Why it is in the way., type: list, elements: str}
    ports: {description: The published ports that it gives up., type: list, elements: str}
    returns: {description: "Whether it is reverted itself, and starts again.", type: bool}
newer_data:
  description: The data on which another image has run since the version to which its service returns.
  returned: success
  type: list
  elements: dict
  version_added: 2.0.0
  contains:
    service: {description: The name of the service., type: str}
    kind: {description: V(volume) or V(bind mount)., type: str}
    source: {description: Its name or path., type: str}
    image: {description: The other image., type: str}
    former_image: {description: The image to which the service returns., type: str}
    since: {description: A time up to which no other image has used the data., type: str}
labels:
  description: The node labels that are put back.
  returned: success
  type: list
  elements: dict
  version_added: 2.0.0
  contains:
    node: {description: The host name., type: str}
    label: {description: The name of the label., type: str}
    value: {description: Its former value. Null if the node did not have it., type: str}
    affected: {description: What this means for other services., type: list, elements: str}
point_index:
  description: The index of the last log entry that counts.
  returned: with O(at)
  type: int
  version_added: 2.0.0
point_time:
  description: The time of the last change up to that entry.
  returned: with O(at)
  type: str
  version_added: 2.0.0
services:
  description: The names of the requested services at that point.
  returned: with O(at)
  type: list
  elements: str
  version_added: 2.0.0
sources:
  description: The volumes and paths that they mounted.
  returned: with O(at)
  type: list
  elements: str
  version_added: 2.0.0
used_volumes:
  description: The local volumes of those among them that had a running task, unless they are disposable.
  returned: with O(step=survey)
  type: list
  elements: str
  version_added: 2.0.0
bind_paths:
  description: The paths on the hosts that the requested services mounted.
  returned: with O(step=survey)
  type: list
  elements: str
  version_added: 2.0.0
data_users:
  description: The ID of each service that has to stop before O(restored) is restored, by name.
  returned: success
  type: dict
  version_added: 2.0.0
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
from ..module_utils.engine.services.host_storage import HOST_STORAGE
from ..module_utils.module import Host, run
from ..module_utils.operations.objects.bring_back import BringBack
from ..module_utils.operations.objects.replay import Replay
from ..module_utils.operations.objects.revert import Revert
from ..module_utils.results.bring_back import SuccessPart

ARGUMENTS: dict[str, t.Any] = {
    "objects": {"type": "list", "elements": "str", "required": True},
    "at": {"type": "str"},
    "step": {"type": "str", "choices": ["all", "survey", "stop"], "default": "all"},
    "stop": {"type": "list", "elements": "str", "default": []},
    "allow_older_image": {"type": "bool", "default": False},
    "restored": {"type": "list", "elements": "str", "default": []},
    "archive": {"type": "path"},
    "archive_name": {"type": "str"},
    "allow_other_swarm": {"type": "bool", "default": False},
    "volumes": {"type": "dict", "default": {}},
    **HOST_STORAGE,
    "everything": {"type": "bool", "default": False},
    "but": {"type": "list", "elements": "str", "default": []},
    "start": {"type": "bool", "default": True},
    "nodes": {"type": "dict", "default": {}},
}


def bring_back(host: Host) -> SuccessPart:
    if host.params["everything"]:
        return Replay(host).run()
    if not host.params["at"] and host.params["step"] == "all":
        return BringBack(host).run()
    revert = Revert(host)
    return {"all": revert.run, "survey": revert.survey, "stop": revert.stop_users}[host.params["step"]]()


def main() -> None:
    run(
        bring_back,
        {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **VOLUMES, **WAIT, **ARGUMENTS},
        required_if=[("everything", True, ["archive"]), ("step", "survey", ["at"]), ("step", "stop", ["at"])],
    )


if __name__ == "__main__":
    main()
