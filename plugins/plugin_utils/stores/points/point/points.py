# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the recovery point that the user means. Pure."""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.archive.choice import candidate_swarms
from .....module_utils.errors import Refused
from .....module_utils.moment import is_past
from .....module_utils.parsing.text import unquoted
from .....module_utils.parsing.times import parse_time
from .manifest import created_of

_MOST_NAMED = 8


@dataclasses.dataclass(frozen=True)
class ListedPoint:
    """A recovery point, as the tags of its snapshot describe it."""

    id: str
    cluster_id: str
    is_complete: bool
    snapshot: str
    series: str = ""  #: the retention rules under which it was stored. This and the following are empty in version 1
    contents: str = ""  #: the same for all points that have copies of the same data
    data_snapshots: int = 0
    size: int | None = None  #: bytes of content

    def __str__(self) -> str:
        return self.id if self.is_complete else f"{self.id} (incomplete)"

    @property
    def created(self) -> str:
        return created_of(self.id)


def newest_first(points: t.Iterable[ListedPoint], now: float | None = None) -> list[ListedPoint]:
    """Sort points, newest first. Points dated in the future come from a wrong clock, and are sorted last."""
    return sorted(points, key=lambda point: (is_past(point.created, now), point.id), reverse=True)


def choose(
    points: t.Sequence[ListedPoint], wanted: t.Any, cluster_ids: t.Sequence[str], now: float | None = None
) -> ListedPoint:
    """Return the recovery point that `latest`, an ID or a time means, among points sorted newest first. Raises Refused."""
    text = unquoted(wanted)
    attempted = f"choose the recovery point {text}"
    own = _of_one_swarm([point for point in points if point.id == text.upper()] or points, cluster_ids, attempted)
    if is_id(wanted):
        found = [point for point in own if point.id == text.upper()]
    else:
        limit = "9" if text.lower() == "latest" else parse_time(wanted, now)
        found = [point for point in own if point.created <= limit]
    if not found:
        cause = "there is none with that ID" if is_id(wanted) else "none was made by then"
        raise Refused(
            attempted,
            cause,
            t"The repository has {format_points(own)}. To choose one, add {say.options({'swarm_recovery_point': 'ID'})}",
        )
    return found[0]


def is_id(wanted: t.Any) -> bool:
    """Whether swarm_recovery_point names exactly one point, and not the newest copies at some time."""
    return bool(created_of(unquoted(wanted).upper()))


def request_of(wanted: t.Any) -> str:
    """Normalize swarm_recovery_point, so that a later run can recognize the same request."""
    return unquoted(wanted).lower() or "latest"


def _of_one_swarm(points: t.Sequence[ListedPoint], cluster_ids: t.Sequence[str], attempted: str) -> list[ListedPoint]:
    if not points:
        remedy = "Correct swarm_data_repository, or make the first backup: " + say.playbook("backup_data")
        raise Refused(attempted, "the repository has no recovery points", remedy)
    newest = {point.cluster_id: point for point in reversed(points)}
    candidates = candidate_swarms(newest, cluster_ids)
    if len(candidates) != 1:
        cause = (
            f"it can mean {len(candidates)} swarms" if candidates else f"none is of swarm {' or '.join(cluster_ids)}"
        )
        swarms = "; ".join(f"swarm {cluster}: {point}" for cluster, point in newest.items())
        remedy = say.text(t"To choose a swarm, add {say.options({'swarm_archive_cluster_id': 'ID'})}")
        raise Refused(attempted, f"{cause}. The newest of each swarm: {swarms}", remedy)
    return [point for point in points if point.cluster_id == candidates[0]]


def format_points(points: t.Sequence[ListedPoint]) -> str:
    more = f" and {len(points) - _MOST_NAMED} older, back to {points[-1].id}" if len(points) > _MOST_NAMED else ""
    return ", ".join(map(str, points[:_MOST_NAMED])) + more
