# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expectations for the application check that several operations share."""

import typing as t

from ....module_utils.workloads.impact import Event, impact_of
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import workloads_of
from ...framework.planning.swarms import swarms_of
from .check import Expected


def after_drain(play: Play, node_ids: t.Collection[str], *, allow_stranded: t.Callable[[Play], bool]) -> Expected:
    """Return what the application check expects after a drain: all works as before, except the tasks that have nowhere to go.

    Only the module that drains knows whether the other nodes have room, so `allow_stranded` excuses all that had to move.
    """
    cluster_ids = []
    excused = {}
    for swarm in swarms_of(play.infos):
        own = [node.id for node in swarm.view.nodes if node.id in node_ids]
        if not own:
            continue
        cluster_ids.append(swarm.cluster_id)
        of_swarm = play.for_hosts(swarm.infos)
        impact = impact_of(workloads_of(of_swarm, swarm.view, swarm.infos.values()), own, Event.DRAIN)
        for effect in impact.effects if allow_stranded(of_swarm) else impact.stranded:
            excused[effect.service] = "it has lost its node, as planned"
    return Expected(swarms=cluster_ids, excused_services=excused)


def compared_with_health(play: Play, first: str, again: str) -> Expected:
    """Expect the applications to work as the health checks saw them: in the result `first`, or `again` for hosts asked twice."""
    repeated = {host: info.raw for host, info in play.host_infos(again).items() if not info.is_silent}
    play.register("before", {**play.task_results[first], **repeated})
    return Expected(before="before")
