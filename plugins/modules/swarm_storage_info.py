#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_storage_info
short_description: "Internal: list a host's volumes"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Reports which data this host has and which tasks have run on it. A restore or a quorum recovery uses this to keep each task
    with its data, because the raft store may be out of date.
  - It needs no manager. If the engine is stopped, it reads the engine's data root.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.wait
  - quorate.swarm.attributes
options:
  paths:
    description: Sources of bind mounts to look for.
    type: list
    elements: str
    default: []
  wanted_tasks:
    description:
      - A list of task IDs for each service ID, as M(quorate.swarm.swarm_unpark) returns it.
      - The module first waits up to O(wait_timeout) until no other task of these services runs on this host.
    type: dict
    default: {}
seealso:
  - module: quorate.swarm.swarm_unpark
"""

EXAMPLES = r"""
- name: Find out whether this host has the uploads
  quorate.swarm.swarm_storage_info:
    paths: [/srv/uploads]
  register: found
"""

RETURN = r"""
storage:
  description: The volumes, paths and containers of this host.
  returned: success
  type: dict
  contains:
    hostname: {description: The host name by which a swarm knows it., type: str}
    node_id: {description: "Its node ID. Empty while the engine is down, locked or in no swarm.", type: str}
    volumes: {description: "Names of its volumes, except empty ones whose restore has failed.", type: list, elements: str}
    paths:
      description:
        - Those of O(paths) that have data, which is a file that is not empty or a directory with a regular file at any depth.
        - A path also counts if M(quorate.swarm.swarm_data_restore) has restored it without any file.
      type: list
      elements: str
    guarded:
      description: Names of the volumes that cannot be mounted until a restore brings their data.
      type: list
      elements: str
      version_added: 1.3.0
    changed_mounts:
      description:
        - The writable mounts of its task containers, for the targets at which a service had data that no container uses now.
        - Each has C(service), C(task), C(created), C(image), C(target) and C(source).
      type: list
      elements: dict
      version_added: 2.0.0
    standalone_mounts:
      description: The writable mounts of running standalone containers, with C(container), C(started), C(kind) and C(source).
      type: list
      elements: dict
      version_added: 2.0.0
    undecided:
      description: The volumes and paths on which a restore has found other content than their copy. Parked services wait for a choice.
      type: list
      elements: str
      version_added: 1.4.0
    shared: {description: Volumes and directories on shared storage., type: list, elements: str}
    containers: {description: Names of the running standalone containers., type: list, elements: str}
    tasks:
      description:
        - The containers of replicated tasks, with the IDs C(service), C(task) and C(node), and with C(slot), C(running) and
          C(created) in seconds since 1970.
      type: list
      elements: dict
    copies:
      description:
        - What tells the current copy of a task's data from others, for each local volume, each of O(paths), and each path that
          a task has mounted or a backup has stored.
        - Times are in seconds since 1970, and V(0) if they are unknown.
      type: list
      elements: dict
      version_added: 1.1.0
      contains:
        kind: {description: V(volume) or V(bind mount)., type: str}
        source: {description: "The name of the volume, or the path.", type: str}
        is_empty: {description: Whether it has no data., type: bool}
        created: {description: When the engine created the volume., type: int}
        filled: {description: The earliest change time of the entries at its top level., type: int}
        written: {description: The latest change time of those entries., type: int}
        lineage: {description: Identifies the data in recovery points. Empty if it was never backed up or restored., type: str}
        replaced: {description: The lineages that restores have set aside here., type: list, elements: str}
        chosen: {description: "When it was restored, or when another copy was given up for it.", type: int}
        chosen_for:
          description: The tasks, such as V(db.1), for which it was chosen. Empty if an earlier release chose it.
          type: list
          elements: str
          version_added: 1.4.0
        is_in_use: {description: "Whether it has data, and a running container can write to it.", type: bool, version_added: 2.0.0}
        sampled_size: {description: "The bytes in its first files, if it may have replaced other data or been replaced.", type: int, version_added: 2.0.0}
        replacement_size: {description: Bytes in a directory that has replaced the backed-up one., type: int, version_added: 2.0.0}
        emptied: {description: It has been empty at least since then., type: int, version_added: 2.0.0}
        is_file: {description: Whether a bind mount has a single file., type: bool, version_added: 2.0.0}
        oldest_file: {description: When the oldest of those files was created., type: int, version_added: 2.0.0}
        copied_from: {description: The volumes and paths whose files were found in it., type: list, elements: str, version_added: 2.0.0}
        claimed_by:
          description: Empty in this result. A restore enters the tasks, such as V(db.1), whose data this is in its recovery point.
          type: list
          elements: str
          version_added: 1.3.0
"""

import dataclasses
import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, WAIT
from ..module_utils.engine.services.host_storage import TaskContainer
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.operations.hosts.read_storage import read_storage, task_containers
from ..module_utils.results.storage_info import StorageInfo
from ..module_utils.wait import watch

ARGUMENTS: dict[str, t.Any] = {
    "paths": {"type": "list", "elements": "str", "default": []},
    "wanted_tasks": {"type": "dict", "default": {}},
}


def inspect(host: Host) -> StorageInfo:
    wanted = host.params["wanted_tasks"]
    if not all(isinstance(tasks, list) for tasks in wanted.values()):
        raise Refused("read wanted_tasks", "a value is not a list", "Give a list of task IDs for each service ID")

    def only_wanted_run(found: t.Sequence[TaskContainer]) -> bool:
        return all(
            container.task in wanted[container.service]
            for container in found
            if container.running and container.service in wanted
        )

    storage = read_storage(host, host.params["paths"])
    if not only_wanted_run(storage.tasks) and not host.check:
        timeout = host.params["wait_timeout"]
        tasks = watch(lambda: task_containers(host.engine), only_wanted_run, first=storage.tasks, timeout=timeout)
        storage = dataclasses.replace(storage, tasks=tasks)
    return StorageInfo(storage)


def main() -> None:
    run(inspect, {**DOCKER, **DAEMON, **WAIT, **ARGUMENTS})


if __name__ == "__main__":
    main()
