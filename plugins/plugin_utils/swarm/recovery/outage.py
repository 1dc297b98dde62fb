# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the tasks with local data that were held (swarm_hold with after_outage), or have moved, when a quorum returned."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.services.activity import has_started
from ....module_utils.results.hold import HoldResult
from ....module_utils.workloads.data_location import Status, TaskData
from ....module_utils.workloads.overrides.hold_label import Hold
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Plan, Play
from ...framework.planning.swarms import swarms_of
from ..applications.observation import Observation


def has_outage_holds(view: HostInfo) -> bool:
    services = view.facts.workloads.services if view.facts.workloads else []
    holds = (Hold.of(service["Spec"].get("Labels")) for service in services)
    return any(hold and hold.after_outage for hold in holds)


def hold_report(play: Play) -> Plan:
    """Report the release of the tasks held after an outage. A service that waits for its node did not run before, and is no failure."""
    report = Plan()
    for host, outcome in sorted(play.outcomes("outage_released", HoldResult).items()):
        if outcome.value is None:
            report.failures.append(
                say.text(t"Could not release the held tasks through {host}: {outcome.cause}. Run again.")
            )
            continue
        if outcome.value.services:
            verb = "would be" if play.check else "were"
            report.lines.append(f"Tasks {verb} held on their nodes, and released: {', '.join(outcome.value.services)}")
        report.lines += [say.warning(line) for line in outcome.value.waiting]
    return report


def moved_in_outage(play: Play, woken: t.Iterable[str] = ()) -> list[str]:
    """Return the services that have left their data in the swarms that had no quorum before this run.

    Such a swarm has no earlier state to compare with, and a run that let it schedule again answers for the result.
    `woken` has the IDs of such swarms, if the run has replaced its first inspection.
    """
    had_quorum = {swarm.cluster_id for swarm in swarms_of(play.infos) if swarm.host}.difference(woken)
    moved: set[str] = set()
    for swarm in swarms_of(play.host_infos("now_running")):
        if swarm.cluster_id not in had_quorum:
            seen = Observation(play, swarm)
            left = [task for tasks in seen.task_data.values() for task in tasks if task.status is Status.LEFT]
            moved.update(task.service for task in left if task.is_certain or _has_just_left(seen, task))
    return sorted(moved)


def _has_just_left(seen: Observation, left: TaskData) -> bool:
    """Whether the predecessor of a task still ran on the node with the data, which may be outside the play."""
    own = [task for task in seen.history if task.position == (left.service_id, left.slot) and has_started(task)]
    latest = sorted(own, key=lambda task: task.created)[-2:]
    return any(task.node_id == left.home for task in latest)
