# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format lists of archives and recovery points."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.listing import abridged, counted, size_text
from .....module_utils.results.archive_info import StoredArchive
from ....framework.planning.lines import Row, with_brief
from ..point.manifest import point_id
from .overview import PointOverview, VerificationSummary

_MOST_CONTENT = 8


def point_lines(place: str, points: t.Sequence[PointOverview]) -> list[str]:
    """Format a list of recovery points. The content is named only where it differs from that of the point above."""
    lines = []
    for heading, own in _by_swarm(place, points, "recovery point"):
        lines.append(heading)
        above = None
        for point in own:
            notes = [point.problem] if point.problem else []
            notes += [say.text(t"SUSPECT: {reason}") for reason in point.suspect]
            notes += [say.text(t"Kept: {text}") for text in point.kept]
            if point.content != above:
                notes.append(say.text(t"Content: {abridged(point.content, _MOST_CONTENT) or 'unknown'}"))
            above = point.content
            verification = _verification(point.verification)
            row = {"RECOVERY POINT": point.id, **_cells(point), "NOTES": verification}
            names = [(node.hostname, node.host) for node in point.nodes]
            lines.append(with_brief(t"  {point.id}  {_columns(point)}  {verification}", row, node_names=names))
            lines += [with_brief(t"    {note}", {**dict.fromkeys(row, ""), "NOTES": note}) for note in notes]
    return lines or [f"No recovery points in {place}"]


def archive_lines(place: str, archives: t.Sequence[StoredArchive]) -> list[str]:
    lines = []
    for heading, own in _by_swarm(place, archives, "archive"):
        lines.append(heading)
        above = None
        for archive in own:
            notes = archive.problem or ", ".join(archive.content)
            rows = [{**_cells(archive), "ARCHIVE": archive.name}]
            if point_id(archive.created or "") in archive.name:  # the long name leaves no room to repeat its time
                rows[0]["CREATED"] = ""
            if notes and (archive.problem or notes != above):
                rows.append({**dict.fromkeys(rows[0], ""), "ARCHIVE": notes})
            above = notes
            lines.append(with_brief(say.text(t"  {archive.name}  {_columns(archive)}  {notes}").rstrip(), *rows))
    return lines or [f"No archives in {place}"]


def _by_swarm[Backup: (StoredArchive, PointOverview)](
    place: str, backups: t.Sequence[Backup], noun: str
) -> t.Iterator[tuple[str, list[Backup]]]:
    by_swarm = collections.defaultdict(list)
    for backup in backups:
        by_swarm[backup.cluster_id].append(backup)
    for cluster_id, own in by_swarm.items():
        swarm = say.capitalized(say.swarm(cluster_id))
        yield say.text(t"{swarm} has {counted(len(own), noun)} in {place}, newest first:"), own


def _cells(backup: StoredArchive | PointOverview) -> Row:
    size = "?" if backup.size is None else size_text(backup.size)
    state = backup.state.upper() if backup.state in ("incomplete", "damaged") else backup.state
    return {"CREATED": backup.created or "", "SIZE": size, "STATE": state}


def _columns(backup: StoredArchive | PointOverview) -> str:
    return "{CREATED}  {SIZE:>8}  {STATE:<10}".format_map(_cells(backup))


def _verification(last: VerificationSummary | None) -> str:
    if last is None:
        return "no verification recorded"
    if last.failed:
        return say.text(t"verification FAILED at {last.time}: {abridged(last.failed)}")
    return f"{counted(last.copies, 'volume')} verified at {last.time}"
