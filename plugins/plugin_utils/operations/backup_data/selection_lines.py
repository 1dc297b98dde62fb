# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the read-only bind mounts that a backup has added, and what a restore cannot bring back. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged
from ...framework.planning.lines import condensed, detail
from ...stores.points.point.manifest import Point
from ...stores.points.restore.standalone import describe_container
from .empty_backups import empty_backup_notes
from .new_point import NewPoint
from .oversights import label_notes, recipe_hint, standalone_notes


def selection_lines(new: NewPoint, point: Point) -> t.Iterator[str]:
    stored = {copy.source for copy in point.copies if copy.is_optional}
    if first := sorted(stored.difference(path.source for path in new.ledger.optional)):
        yield (
            f"New read-only bind mounts in the backup: {', '.join(first)}. "
            "To leave out a path, list it in swarm_disposable_volumes"
        )
    known = {data.lineage for data in new.ledger.data}
    for item in new.selection.wanted:
        if hint := recipe_hint(new.selection, item):
            yield detail(hint) if new.comparison.lineages[item.key] in known else hint
    yield from _container_lines(point)
    yield from map(
        say.warning, (*label_notes(new.selection.swarm), *standalone_notes(new.selection), *new.optional_notes)
    )
    yield from map(say.warning, empty_backup_notes(new.selection, point))


def _container_lines(point: Point) -> list[str]:
    lines = []
    names = set()
    for node_id, containers in point.standalone.items():
        for container in containers:
            lines.append(say.text(t"A restore does not recreate the {describe_container(point, node_id, container)}"))
            names.add(container.name)
    return condensed(lines, f"Standalone containers, which a restore does not recreate: {abridged(sorted(names))}")
