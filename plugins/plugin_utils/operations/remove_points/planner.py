# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the recovery points, or plan and report the removal of the points that the operator names."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged, counted
from ....module_utils.parsing.lists import parse_list
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.settings.swarm_settings import POINT_SOURCE
from ...stores.points.point.manifest import created_of
from ...stores.points.results import RemovedPoints
from ...stores.points.verification.backup_lists import point_lines
from ...stores.points.verification.overview import Overviews, PointOverview, RepositoryOverview
from .options import RemovePointsOptions

PLANNER = Planner(subject=EACH_SWARM)


@dataclasses.dataclass(kw_only=True)
class RemovalRequest(Plan):
    ids: list[str]


@PLANNER.phase(compared=["repository"])
def begin(play: Play) -> RemovalRequest:
    """Validate the IDs of the points to remove. A time or `latest` could mean another point in the confirmed run than in its plan."""
    play.require_agreement("remove_points_", *POINT_SOURCE)
    given = parse_list(play.options_for(RemovePointsOptions).ids, names=True)
    ids = list(dict.fromkeys(str(point_id).upper() for point_id in given))
    malformed = [point_id for point_id in given if not created_of(str(point_id).upper())]
    if malformed:
        cause = f"{', '.join(map(str, malformed))} is not an ID such as 20260131T020304Z"
        raise Refused("use remove_points_ids", cause, "Run the playbook without that variable to list the IDs")
    return RemovalRequest(ids=ids)


@PLANNER.phase(required=["__remove_points_preview", "__remove_points_listed"])
def plan(play: Play) -> Plan:
    ids = begin(play).ids
    preview = play.required("preview", RemovedPoints)
    repository = _repository(play)
    warnings = [say.warning(problem) for problem in (*repository.problems, repository.damage) if problem]
    if not ids:
        lines = [*point_lines(repository.name, repository.points), *warnings]
        if preview.undo:
            lines.append(f"The data from before these restores in place is kept too: {', '.join(preview.undo)}")
        verdict = [f"Nothing was removed. {repository.name} has {counted(len(repository.points), 'recovery point')}."]
        if repository.points:
            verdict.append(
                say.text(t"To see the plan for removing some, add {say.options({'remove_points_ids': 'ID,ID'})}")
            )
        return Plan(lines=lines, verdict=verdict, stats=_stats([], repository.points))
    doomed = [point for point in preview.points if point.id in preview.removed]
    lines = [say.text(t"Will remove recovery point {point} of {say.swarm(point.cluster_id)}") for point in doomed]
    lines += [f"Will remove the data of {point_id}, which has no manifest" for point_id in _without_manifest(preview)]
    undos = [point_id for point_id in preview.removed if point_id in preview.undo]
    lines += [say.warning(f"will remove the data from before the restore in place {point_id}") for point_id in undos]
    lines += [*_absent(ids, preview), *warnings]
    names = [(node.hostname, node.host) for point in repository.points if point.id in ids for node in point.nodes]
    lines += [with_brief(line, line, node_names=names) for line in map(say.warning, preview.last_copies)]
    restorable = {point.cluster_id for point in _remaining(repository, preview) if point.state == "complete"}
    for cluster_id in sorted({point.cluster_id for point in doomed if point.is_complete} - restorable):
        lines.append(say.warning(t"{say.swarm(cluster_id)} will have no complete recovery point"))
    if undos and not doomed:
        return Plan(
            lines=lines, intent=f"That data will be deleted from {repository.name}, so no undo can get it back."
        )
    if not doomed:
        return Plan(lines=lines, intent=f"Only unused data will be deleted from {repository.name}.")
    count = counted(len(doomed), "recovery point")
    return Plan(lines=lines, intent=f"{count} will be deleted from {repository.name}, which cannot be undone.")


@PLANNER.phase(required=["__remove_points_removed", "__remove_points_listed"])
def summary(play: Play) -> Plan:
    result = play.required("removed", RemovedPoints)
    repository = _repository(play)
    lines = [detail(f"Removed recovery point {identifier}") for identifier in result.removed]
    lines += [*_absent(begin(play).ids, result), *result.lines]
    remaining = _remaining(repository, result)
    rest = f"The repository {repository.name} now has {counted(len(remaining), 'recovery point')}"
    lines.append(detail(rest))
    removal = f"Removed {abridged(result.removed)}." if result.removed else "No recovery point was removed."
    return Plan(lines=lines, verdict=[say.text(t"{removal} {rest}.")], stats=_stats(result.removed, remaining))


def _repository(play: Play) -> RepositoryOverview:
    """Return the listing of the repository from before the removal."""
    return play.required("listed", Overviews).repositories[0]


def _absent(ids: t.Sequence[str], preview: RemovedPoints) -> list[str]:
    """Name the requested IDs that do not exist. They are not an error, so that an interrupted run can be repeated."""
    return [f"The repository has no recovery point {point_id}" for point_id in ids if point_id not in preview.removed]


def _without_manifest(preview: RemovedPoints) -> list[str]:
    listed = {point.id for point in preview.points}.union(preview.undo)
    return [identifier for identifier in preview.removed if identifier not in listed]


def _remaining(repository: RepositoryOverview, result: RemovedPoints) -> list[PointOverview]:
    return [point for point in repository.points if point.id not in result.removed]


def _stats(removed: t.Sequence[str], points: t.Sequence[PointOverview]) -> Json:
    listed = [
        {"id": point.id, "cluster_id": point.cluster_id, "complete": point.state == "complete"} for point in points
    ]
    return {"removed": list(removed), "points": listed}
