# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the services that do not run on their restored data, and say what the user can try. Pure."""

import dataclasses
import typing as t

from ....framework.planning.lines import to_do
from ....framework.planning.plan import Play


@dataclasses.dataclass(frozen=True)
class _ServiceProblem:
    kind: str
    service: str
    failed: bool


@dataclasses.dataclass(frozen=True)
class _ApplicationStats:
    """The problems in the statistic quorate_applications."""

    problems: list[_ServiceProblem] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class _Published:
    data: dict[str, _ApplicationStats] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class _ApplicationCheckResult:
    """The statistics in the result of the check of the applications."""

    ansible_stats: _Published = dataclasses.field(default_factory=_Published)


def failing_services(play: Play) -> set[str]:
    """Return the services that the check of the applications has found down. A task may crash after its start."""
    if not play.has_result("applications"):
        return set()
    published = play.outcome("applications", object).read_as(_ApplicationCheckResult).ansible_stats
    problems = published.data.get("quorate_applications", _ApplicationStats()).problems
    return {problem.service for problem in problems if problem.failed or problem.kind == "service_below_replicas"}


def kept_copy_advice(failing: t.Iterable[str], offers: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Return closing warnings that offer older, kept copies to the failing services. Each offer appears once."""
    services: dict[str, list[str]] = {}
    for name in sorted(failing):
        for offer in offers.get(name, ()):
            services.setdefault(offer, []).append(name)
    return [
        to_do(t"if {', '.join(names)} fails because the backup has damaged data, try older data: {offer}")
        for offer, names in services.items()
    ]
