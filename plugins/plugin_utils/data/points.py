# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose among recovery points: the one that the user means, and those that retention removes. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import kept_by
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import has_come, moment
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import unquoted
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.times import parse_time
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import created_of

#: Seconds after which a backup that has written no manifest is taken for dead.
_ABANDONED = 86400
_MOST_NAMED = 8


@dataclasses.dataclass(frozen=True)
class Listed:
    """A recovery point, as the tags of its snapshot describe it."""

    id: str
    cluster_id: str
    is_complete: bool
    snapshot: str

    def __str__(self) -> str:
        return self.id if self.is_complete else f"{self.id} (incomplete)"

    @property
    def created(self) -> str:
        return created_of(self.id)


def newest_first(points: t.Iterable[Listed], now: float | None = None) -> list[Listed]:
    """Sort points. Those whose time has not come were made while a clock was ahead, and are last."""
    return sorted(points, key=lambda point: (has_come(point.created, now), point.id), reverse=True)


def choose(points: t.Sequence[Listed], wanted: t.Any, cluster_ids: t.Sequence[str], now: float | None = None) -> Listed:
    """Resolve C(latest), an ID or a time among sorted points. Only its ID selects an incomplete one. Raises Refused."""
    text = unquoted(wanted)
    attempted = f"choose the recovery point {text}"
    is_id = bool(created_of(text.upper()))
    own = _of_one_swarm([point for point in points if point.id == text.upper()] or points, cluster_ids, attempted)
    if is_id:
        found = [point for point in own if point.id == text.upper()]
    else:
        limit = "9" if text.lower() == "latest" else parse_time(wanted, now)
        found = [point for point in own if point.is_complete and point.created <= limit]
    if not found:
        cause = "there is none with that ID" if is_id else "no complete one was made by then"
        raise Refused(attempted, cause, f"Set swarm_recovery_point to one of: {listing(own)}")
    return found[0]


def _of_one_swarm(points: t.Sequence[Listed], cluster_ids: t.Sequence[str], attempted: str) -> list[Listed]:
    if not points:
        remedy = "Correct swarm_data_repository, or run quorate.swarm.backup_data first"
        raise Refused(attempted, "the repository has no recovery points", remedy)
    newest = {point.cluster_id: point for point in reversed(points)}
    candidates = [cluster for cluster in newest if not cluster_ids or cluster in cluster_ids]
    if len(candidates) != 1:
        cause = (
            f"it can mean {len(candidates)} swarms" if candidates else f"none is of swarm {' or '.join(cluster_ids)}"
        )
        swarms = "; ".join(f"swarm {cluster}: {point}" for cluster, point in newest.items())
        remedy = "Choose a swarm with -e swarm_archive_cluster_id=ID"
        raise Refused(attempted, f"{cause}. The newest of each swarm: {swarms}", remedy)
    return [point for point in points if point.cluster_id == candidates[0]]


def listing(points: t.Sequence[Listed]) -> str:
    more = f" and {len(points) - _MOST_NAMED} older, back to {points[-1].id}" if len(points) > _MOST_NAMED else ""
    return ", ".join(map(str, points[:_MOST_NAMED])) + more


def superseded(points: t.Iterable[Listed], new: Listed, rules: t.Mapping[str, int]) -> list[Listed]:
    """The points of the new one's swarm that retention removes.

    Incomplete points never displace complete ones: the rules are applied to each kind on its own. An incomplete point
    goes once a complete one is newer. Points that are dated after the new one are neither counted nor removed.
    """
    own = [point for point in points if point.cluster_id == new.cluster_id and point.id <= new.id]
    own.sort(key=lambda point: point.id, reverse=True)
    complete = {point.id: point.created for point in own if point.is_complete}
    recent = {point.id: point.created for point in own if point.id > max(complete, default="")}
    kept = kept_by(rules, complete) | kept_by(rules, recent)
    return [point for point in own if rules and point.id not in kept]


def is_unused(identifier: str, kept: t.Container[str], removed: t.Container[str], new: Listed) -> bool:
    """Whether the snapshots with this point's tag may go. Without a manifest they may be of a backup that still runs."""
    if identifier in kept or not created_of(identifier):
        return False
    return identifier in removed or moment(created_of(identifier)) < moment(new.created) - _ABANDONED
