# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges what became of each service after the loss of all hosts, and compares that with the forecast."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from soak.problems import task_problems
from soak.promises import Violation
from soak.records import Record
from soak.services import Intent, Json, Service
from soak.state import State

RETURNS = "returns"
OLDER = "returns with older data"
GONE = "will not return"


@dataclass(frozen=True)
class Outcome:
    kind: str
    evidence: str = "it has all that it had"


def outcome_of(state: State, service: Service, backups: Sequence[Mapping[str, Record]]) -> Outcome:
    """*backups* has the records that were acknowledged before each backup, oldest first."""
    if not state.swarm or service.name not in state.swarm.services:
        return Outcome(GONE, "the swarm does not have it")
    *earlier, last = (task_problems(state, [service], state.machines, due) for due in backups)
    if not last:
        return Outcome(RETURNS)
    return Outcome(GONE if all(earlier) else OLDER, last[0].message)


def forecast_is_true(service: Service, forecast: Json | None, outcome: Outcome) -> Iterator[Violation]:
    """Nothing can return of a service that has never worked, so it must only not be counted."""
    if forecast is None:
        yield Violation(13, f"the forecast lacks {service.name}")
        return
    is_working = service.intent in (Intent.RUNNING, Intent.RESTING) or service.is_scheduled
    if forecast["was_working"] != is_working:
        yield Violation(13, f"{service.name} was {service.intent}, but was_working is {forecast['was_working']}")
    if not service.is_broken and forecast["outcome"] != outcome.kind:
        yield Violation(13, f"the forecast was that {service.name} {forecast['outcome']}, but {outcome.evidence}")
