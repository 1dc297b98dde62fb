# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the copies of a recovery point: those that a run would make, and those that it has made. Pure."""

import collections
import typing as t

from ....module_utils import say
from ....module_utils.listing import counted, size_text
from ...framework.planning.lines import Row, detail, with_brief
from ...stores.points.point.manifest import Copy, Point, excluding
from .new_point import NewPoint

_METHODS = {"pause": "paused copy", "dump": "dump", "live": "LIVE copy, which may be inconsistent"}
_BRIEF_METHODS = {"pause": "paused", "dump": "dumped", "live": "LIVE"}
_READ_ONLY = "read-only"
#: With more copies than this, the brief report has one row for the ordinary copies of each node.
_MOST_ROWS = 8


def plan_lines(point: NewPoint) -> t.Iterator[str]:
    """Describe the planned backup in check mode. A real run lists the data once, in its report."""
    hosts = point.selection.swarm.hosts
    for node_id in point.busy_nodes:
        for group in point.selection.groups.get(node_id, []):
            host = hosts[node_id]
            names = ", ".join(map(str, group.data))
            method = _METHODS[group.method]
            row = {"NODE": host, "METHOD": method, "WILL BACK UP": names}
            yield with_brief(f"{host}: will back up {names} ({method})", row)
            for data in group.data:
                if patterns := point.selection.excludes[node_id, data]:
                    yield f"{hosts[node_id]}: will exclude {', '.join(patterns)} from {data}"
    for item in point.selection.optional:
        row = {"NODE": hosts[item.node.id], "METHOD": _READ_ONLY, "WILL BACK UP": str(item.data)}
        yield with_brief(f"{hosts[item.node.id]}: will back up {item.data} ({_READ_ONLY})", row)
    for host, paths in point.selection.searches.items():
        yield f"{host}: will look for {', '.join(paths)}, and back up what it finds"


def image_plan_lines(point: NewPoint) -> t.Iterator[str]:
    """Name the images to save in check mode. They depend on the free space, so the repository must have been opened."""
    hosts = point.selection.swarm.hosts
    for image in point.images.images.values():
        if image.id not in point.images_without_room:
            yield f"{hosts[image.node_ids[0]]}: will save the image of {', '.join(image.services)}"


def copy_lines(point: Point, is_unpaused: t.Callable[[Copy], bool]) -> list[str]:
    """Return a report line for each copy of a point. A copy with a remark, such as SUSPECT, always has its own row in the brief report."""
    lines = []
    by_node = collections.defaultdict(list)
    for copy in point.copies:
        by_node[copy.node_id].append(copy)
    for node_id, copies in by_node.items():
        ordinary = [copy for copy in copies if not _remarks(point, copy)] if len(point.copies) > _MOST_ROWS else []
        for copy in copies:
            line = copy_line(point, copy, is_unpaused=is_unpaused(copy))
            if len(ordinary) < 2 or _remarks(point, copy):
                size = size_text(copy.size)
                method = _method(point, copy, is_unpaused(copy))
                lines.append(with_brief(line, _row(point.hostname(node_id), str(copy.data), size, method)))
            elif copy is ordinary[0]:
                lines.append(with_brief(line, _shared_row(point.hostname(node_id), ordinary, is_unpaused)))
            else:
                lines.append(detail(line))
    return lines


def _row(node: str, data: str, size: str, method: str) -> Row:
    return {"NODE": say.node(node), "DATA": data, "SIZE": size, "METHOD": method}


def _shared_row(node: str, copies: t.Sequence[Copy], is_unpaused: t.Callable[[Copy], bool]) -> Row:
    kinds = collections.Counter(copy.kind for copy in copies)
    methods = collections.Counter(
        "without a pause" if copy.is_optional or is_unpaused(copy) else _BRIEF_METHODS[copy.method] for copy in copies
    )
    method = ", ".join(f"{count} {name}" for name, count in methods.items())
    if partial := sum(bool(copy.excludes) for copy in copies):
        method += f"; {partial} with excluded paths"
    sizes = {copy.snapshot: copy.size for copy in copies}  # the volumes of one dump share a snapshot
    data = ", ".join(counted(count, kind) for kind, count in kinds.items())
    return _row(node, data, size_text(sum(sizes.values())), method)


def copy_line(point: Point, copy: Copy, *, is_unpaused: bool = False) -> str:
    return say.text(t"{point.describe(copy)}: {size_text(copy.size)}, {_method(point, copy, is_unpaused)}")


def _method(point: Point, copy: Copy, is_unpaused: bool) -> str:
    method = "consistent without a pause" if is_unpaused else _METHODS[copy.method]
    return (_READ_ONLY if copy.is_optional else method) + excluding(copy.excludes) + _remarks(point, copy)


def _remarks(point: Point, copy: Copy) -> str:
    line = ""
    if copy.is_network:
        line += "; network storage, read once for all nodes"
        if copy.method == "pause":
            line += ". Only the containers on that node were paused"
    if point.is_of_earlier_run(copy):
        line += "; from an earlier run"
    elif point.is_stale(copy):
        line += "; STALE: it is not the current data of any task"
    if copy.suspect:
        line += say.text(t"; SUSPECT: {copy.suspect}")
    return line
