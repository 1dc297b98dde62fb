# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the tasks that read a restored path on a host that did not get it. A read-only mount holds no task on its node."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import is_named, mounts_of
from ...stores.points.restore.read_path import ReadPath
from .observation import Observation


def misplaced_readers(seen: Observation, paths: t.Iterable[ReadPath]) -> t.Iterator[str]:
    """Yield a failure for each task that reads a restored path on a host that did not get it."""
    declared = [*seen.play.shared.swarm_shared_volumes, *seen.play.shared.swarm_disposable_volumes]
    for read in paths:
        for task in () if is_named(read.path, declared) else seen.workloads.tasks:
            spec = seen.specs.get(task.service_id, {})
            if (spec.get("Name"), task.state, task.desired) != (read.service, "running", "running"):
                continue
            hostname = seen.workloads.hostname(task.node_id)
            is_mounted = any(mount.get("Source") == read.path for mount in mounts_of(spec))
            if is_mounted and task.slot in read.slots and hostname not in read.hostnames:
                rule = f"=={read.hostnames[0]}" if len(read.hostnames) == 1 else f"!={hostname}"
                command = say.command(t"docker service update --constraint-add {f'node.hostname{rule}'} {read.service}")
                yield (
                    say.text(
                        t"{read.service}.{task.slot} reads {read.path} on {say.node(hostname)}, but that data was restored on "
                        t"{say.nodes(read.hostnames)}. If all hosts have the same files, list the path in swarm_shared_volumes. "
                        t"Otherwise run on a manager: {command}"
                    )
                )
