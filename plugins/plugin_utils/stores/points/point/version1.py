# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the fields of later manifest versions from the `skipped` lines of a version 1 manifest. Pure."""

import re
import typing as t

from .....module_utils.engine.services.storage import LocalData
from .manifest import BindSource, Point

_SKIPPED = re.compile(r"(volume|bind mount) (.+?) on (\S+)(?: \((.+?)\))?: (.+)")


def _skipped(point: Point) -> t.Iterator[tuple[LocalData, str, str, str]]:
    """Parse each `skipped` line of a point into its data, host name, users and reason."""
    for match in filter(None, map(_SKIPPED.fullmatch, point.skipped)):
        yield LocalData(match[1], match[2]), match[3], match[4] or "", match[5]


def unselected(point: Point) -> set[tuple[LocalData, str]]:
    """Return the data that was in use and not selected, each with the host name of its node."""
    return {
        (data, hostname)
        for data, hostname, dummy, reason in _skipped(point)
        if reason.startswith(("not selected", "bind mounts need"))
    }


def bind_sources(point: Point) -> list[BindSource]:
    """Return the sources of the bind mounts that the point has skipped."""
    node_ids = {node.hostname: node.id for node in point.nodes}
    sources = []
    for data, hostname, users, dummy in _skipped(point):
        if data.kind != "volume" and hostname in node_ids:
            sources += [BindSource(node_ids[hostname], data.source, service) for service in users.split(", ")]
    return sources
