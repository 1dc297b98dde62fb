# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List recovery points, or remove those that the operator names."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import created_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.points import ListedPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import RemovedPoints
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.remove_points import RemovePointsOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.planner import Planner

PLANNER = Planner()


@dataclasses.dataclass(kw_only=True)
class Request(Plan):
    ids: list[str]


@PLANNER.phase()
def begin(play: Play) -> Request:
    """Accept only IDs: a time or `latest` could mean another point in the confirmed run than in its plan."""
    given = parse_list(play.options_for(RemovePointsOptions).ids, names=True)
    ids = list(dict.fromkeys(str(each).upper() for each in given))
    malformed = [each for each in given if not created_of(str(each).upper())]
    if malformed:
        cause = f"{', '.join(map(str, malformed))} is not an ID such as 20260131T020304Z"
        raise Refused("use remove_points_ids", cause, "Run the playbook without that variable to list the IDs")
    return Request(ids=ids)


@PLANNER.phase(required=["__remove_points_preview"])
def plan(play: Play) -> Plan:
    ids, preview = begin(play).ids, play.required("preview", RemovedPoints)
    if not ids:
        return Plan(lines=_listing(preview.points), stats=_stats([], preview.points))
    doomed = [point for point in preview.points if point.id in preview.removed]
    lines = [f"Will remove recovery point {point} of swarm {point.cluster_id}" for point in doomed]
    lines += [f"Will remove the data of {each}, which has no manifest" for each in _without_manifest(preview)]
    lines += _absent(ids, preview)
    lines += [f"WARNING: {sentence}" for sentence in preview.last_copies]
    restorable = {point.cluster_id for point in _remaining(preview) if point.is_complete}
    for cluster_id in sorted({point.cluster_id for point in doomed if point.is_complete} - restorable):
        lines.append(f"WARNING: swarm {cluster_id} will have no complete recovery point")
    if not doomed:
        return Plan(lines=lines, intent="Only unused data will be deleted.")
    return Plan(lines=lines, intent=f"{_counted(len(doomed))} will be deleted, which cannot be undone.")


@PLANNER.phase(required=["__remove_points_removed"])
def summary(play: Play) -> Plan:
    result = play.required("removed", RemovedPoints)
    lines = [f"Removed recovery point {identifier}" for identifier in result.removed]
    lines += _absent(begin(play).ids, result)
    remaining = _remaining(result)
    lines.append(f"The repository now has {_counted(len(remaining))}")
    return Plan(lines=lines, stats=_stats(result.removed, remaining))


def _absent(ids: t.Sequence[str], preview: RemovedPoints) -> list[str]:
    """Not an error, because a run that was interrupted is repeated with the same IDs."""
    return [f"The repository has no recovery point {each}" for each in ids if each not in preview.removed]


def _without_manifest(preview: RemovedPoints) -> list[str]:
    listed = {point.id for point in preview.points}
    return [identifier for identifier in preview.removed if identifier not in listed]


def _remaining(result: RemovedPoints) -> list[ListedPoint]:
    return [point for point in result.points if point.id not in result.removed]


def _listing(points: t.Sequence[ListedPoint]) -> list[str]:
    if not points:
        return ["The repository has no recovery points"]
    lines = []
    for cluster_id in dict.fromkeys(point.cluster_id for point in points):
        own = [point for point in points if point.cluster_id == cluster_id]
        lines.append(f"Swarm {cluster_id} has {_counted(len(own))}, newest first:")
        lines += [f"  {point}" for point in own]
    return [*lines, "To see the plan for removing some, add -e remove_points_ids=ID,ID"]


def _counted(number: int) -> str:
    return f"{number} recovery point{'' if number == 1 else 's'}"


def _stats(removed: t.Sequence[str], points: t.Sequence[ListedPoint]) -> Json:
    listed = [{"id": point.id, "cluster_id": point.cluster_id, "complete": point.is_complete} for point in points]
    return {"removed": list(removed), "points": listed}
