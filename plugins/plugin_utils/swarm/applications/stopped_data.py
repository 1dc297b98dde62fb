# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse to take a node away from a service that has no task, but has its data there. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.services.placement import qualifies
from ....module_utils.errors import Refused
from .observation import Observation


def require_no_stopped_data(
    attempted: str, seen: Observation, node_ids: t.Collection[str], *, move_option: str
) -> None:
    """Raise Refused if a stopped service has its data on these nodes, and would later start on another.

    Such a service has no task, and so is no part of an impact. A pinned one would only stay pending.
    """
    workloads = seen.workloads
    others = [place for place in workloads.places if place.node.id not in node_ids]
    causes = set()
    for service in () if workloads.policy.allow_empty else workloads.services:
        if workloads.runs_to_completion(service):
            continue
        if not any(qualifies(place, service["Spec"]["TaskTemplate"]) for place in others):
            continue
        for task in seen.task_data.get(service["ID"], ()):
            for node_id in () if task.node else {task.home, *task.candidates}.intersection(node_ids):
                data = ", ".join(map(str, task.data))
                causes.add(say.text(t"service {task.service} has {data} on {say.node(workloads.hostname(node_id))}"))
    if causes:
        raise Refused(
            attempted,
            t"stopped services would later start without their data: {say.join('; ', sorted(causes))}",
            t"Add {say.options({move_option: 'true'})} to move the data first, or list the volumes in swarm_disposable_volumes",
        )
