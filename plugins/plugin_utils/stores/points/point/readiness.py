# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forecast of which services would return after the loss of all hosts, for results and statistics. Field names are public."""

import dataclasses
import re
import typing as t

from ....framework.planning.accepted_findings import AcceptedFindings
from .verification_record import Verified

#: The ID of a gap as a finding, and in swarm_accepted_findings.
RECOVERY_GAP = "recovery_gap"
RETURNS = "returns"
RETURNS_OLDER = "returns with older data"
WILL_NOT_RETURN = "will not return"
OUTCOMES = (RETURNS, RETURNS_OLDER, WILL_NOT_RETURN)
#: How far data was tested, weakest first.
_TESTS = ("failed", "untested", "read, not restored", "restored, not checked", "checked")


@dataclasses.dataclass(frozen=True)
class RecoveryGap:
    subject: str  #: the name of a volume, a path, `image`, or `archive`
    problem: str
    remedy: str
    is_fatal: bool = True  #: False if the service only gets older data
    is_accepted: bool = False


@dataclasses.dataclass(frozen=True)
class ServiceReadiness:
    name: str
    outcome: str  #: one of OUTCOMES
    was_working: bool
    gaps: list[RecoveryGap] = dataclasses.field(default_factory=list)
    dependencies: list[str] = dataclasses.field(default_factory=list)
    #: The copies that it gets, apart from small read-only ones.
    data: list[str] = dataclasses.field(default_factory=list)
    data_time: str = ""  #: when the oldest of them was made
    tested: str = ""  #: the weakest among the last verifications of its data; empty without data
    tested_time: str = ""  #: the oldest of those verifications

    @property
    def alarms(self) -> list[RecoveryGap]:
        return [gap for gap in self.gaps if self.was_working and not gap.is_accepted]

    def entry_accepting(self, gap: RecoveryGap) -> str:
        """Return the entry of swarm_accepted_findings for one gap. It does not hide later gaps of the service."""
        subject = re.sub(r"[^\w/.@+=-]", "?", gap.subject)  # the others are wildcards, or separate entries
        return f"{RECOVERY_GAP}:{self.name}:{subject}"

    def effect_of(self, gap: RecoveryGap) -> str:
        """Return what one gap does to the service. Older data is never the reason why it will not return."""
        return "would get older data" if self.outcome == WILL_NOT_RETURN and not gap.is_fatal else self.outcome


@dataclasses.dataclass(frozen=True)
class Readiness:
    """What a restore of `latest` would bring back on blank hosts."""

    cluster_id: str
    recovery_point: str = ""
    services: list[ServiceReadiness] = dataclasses.field(default_factory=list)
    problem: str = ""  #: why that is unknown

    @property
    def working(self) -> list[ServiceReadiness]:
        return [service for service in self.services if service.was_working]

    @property
    def returning(self) -> list[ServiceReadiness]:
        return [service for service in self.working if service.outcome != WILL_NOT_RETURN]

    @property
    def oldest_data(self) -> str:
        return min((service.data_time for service in self.returning if service.data_time), default="")

    @property
    def dependencies(self) -> list[str]:
        return sorted({name for service in self.working for name in service.dependencies})

    def accepting(self, entries: t.Iterable[str]) -> Readiness:
        """Mark the gaps as accepted that swarm_accepted_findings names: by service, by subject, or as SERVICE:SUBJECT."""
        accepted = AcceptedFindings(entries)
        services = []
        for service in self.services:
            gaps = []
            for gap in service.gaps:
                names = (service.name, gap.subject, f"{service.name}:{gap.subject}")
                is_named = any(accepted.covers_one(RECOVERY_GAP, name) for name in names)
                gaps.append(dataclasses.replace(gap, is_accepted=gap.is_accepted or is_named))
            services.append(dataclasses.replace(service, gaps=gaps))
        return dataclasses.replace(self, services=services)

    def with_tests(self, verified: t.Iterable[Verified]) -> Readiness:
        """Add to each service how thoroughly, and when, its data was last verified."""
        in_order = sorted(verified, key=lambda entry: (entry.point, entry.time))
        last = {f"{entry.data} of {entry.hostname}": entry for entry in in_order}
        services = []
        for service in self.services:
            entries = [last.get(name) for name in service.data]
            tested = min(map(_test_of, entries), key=_TESTS.index, default="")
            time = min((entry.time if entry else "" for entry in entries), default="")
            services.append(dataclasses.replace(service, tested=tested, tested_time=time))
        return dataclasses.replace(self, services=services)


def _test_of(entry: Verified | None) -> str:
    if entry is None:
        return "untested"
    if entry.result != "restored":
        return entry.result
    return "read, not restored" if entry.is_only_read else "restored, not checked"
