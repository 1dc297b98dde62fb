# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record in the label of each stopped service which copies restore_data has chosen, so that a rerun takes the same. Pure.

Without that, a backup, a verification or the clock could give `latest` or a time another meaning halfway through a restore.
"""

import typing as t

from .....module_utils.encoding import Json
from .....module_utils.workloads.overrides.restoring_label import recorded_notes, restored_point
from ..point.manifest import Copy, Point
from ..point.points import request_of
from ..sources.services import Service

#: The choice of a service that was stopped only to start from its saved image.
IMAGE_ONLY: Json = {"request": "image", "points": {}}


class KeptChoice:
    """The copies that one run of restore_data has chosen, in the form that the labels of its services record.

    `point` has the present revisions, `wanted` is swarm_recovery_point, and `in_place` is a result of in_place_request().
    """

    def __init__(self, point: Point, copies: t.Sequence[Copy], wanted: t.Any, in_place: Json | None = None) -> None:
        self._in_place = {"in_place": in_place} if in_place else {}
        self._request = request_of(wanted)
        self._newest = max((copy.point or point.id for copy in copies), default=point.id)
        self._points: dict[str, dict[str, str]] = {}  #: by service and lineage
        self._revisions = {name: found.normal_spec + found.secret_names for name, found in point.revisions.items()}
        self._writers: dict[str, set[str]] = {}  #: by service, the services that write to any of its copies
        for copy in copies:
            writers = {use.service for use in copy.uses if not use.read_only}
            for use in copy.uses:
                self._points.setdefault(use.service, {})[copy.lineage] = copy.point or point.id
                self._writers.setdefault(use.service, set()).update(writers)

    def of(self, service: Service) -> Json:
        """Return the chosen points and revisions to record in the label of a stopped service."""
        writers = sorted(self._revisions.keys() & self._writers.get(service.name, {service.name}))
        return {
            "request": self._request,
            "points": self._points.get(service.name, {}),
            "revisions": {name: self._revisions[name] for name in writers},
            **self._in_place,
        }

    def updated_writers(self, stopped: t.Iterable[Service]) -> list[str]:
        """Return the services that write to the data of an unfinished restore, and have changed since it stopped them.

        Their earlier version may have migrated that data.
        """
        updated = set()
        for service in stopped:
            for name, revision in recorded_choice(service.spec).get("revisions", {}).items():
                if self._revisions.get(name, revision) != revision:
                    updated.add(name)
        return sorted(updated)

    def point_id(self, stopped: t.Iterable[Service]) -> str:
        """Return the point ID that identifies this restore: the ID of the interrupted restore that it resumes, or of its newest copy."""
        for service in stopped:
            if (
                service.name in self._points
                and recorded_choice(service.spec).get("points") == self._points[service.name]
            ):
                return restored_point(service.spec)
        return self._newest


def kept_points(services: t.Iterable[Service], wanted: t.Any) -> dict[str, str]:
    """Return by lineage the points of the unfinished restores that this request repeats, or names by their ID."""
    found: dict[str, str] = {}
    for service in services:
        choice = recorded_choice(service.spec)
        if request_of(wanted) in (choice.get("request"), request_of(restored_point(service.spec))):
            found.update(choice.get("points", {}))
    return found


def recorded_choice(spec: Json) -> Json:
    """Read from a service's label which copies an unfinished restore has chosen.

    Empty unless a restore of release 1.2.0 or later has stopped the service.
    """
    choice = recorded_notes(spec).get("choice")
    return choice if isinstance(choice, dict) and isinstance(choice.get("points"), dict) else {}
