# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The oracle, as pure functions of what the application answers and what the hosts have. It knows no rule of the collection."""

from __future__ import annotations

import enum
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Set
from dataclasses import dataclass
from typing import Any

RECORD = r"(row|file)-[0-9a-f]{16}"
SILENT = "the application does not answer"


class Outcome(enum.StrEnum):
    SOLVED = "solved"
    UNSOLVED = "unsolved"
    MADE_WORSE = "made worse"
    ALL_IS_WELL = "said that all is well"
    #: The generator could not stage the case.
    ERROR = "error"


@dataclass(frozen=True)
class Belongings:
    """What exists at one moment.

    Attributes:
        objects: Services, secrets, configs, networks, named volumes and directories, such as `volume shop_data on w1`.
        records: Those that are anywhere in a named volume or below the directory for bind mounts.
        bystanders: The spec of each service of another stack.
    """

    objects: frozenset[str]
    records: frozenset[str]
    bystanders: Mapping[str, Any]


def records_in(text: str) -> frozenset[str]:
    return frozenset(found[0] for found in re.finditer(RECORD, text))


def owed(acknowledged: Set[str], backed_up: Set[str], after_accident: Belongings) -> frozenset[str]:
    """Return the records from before the accident that have survived it, on a host or in the backup."""
    return frozenset(backed_up | (acknowledged & after_accident.records))


def complaints(answer: str, settings: Mapping[str, str], records: Set[str]) -> list[str]:
    """Return what is wrong with an answer of the application, which must have these settings and records."""
    if not answer:
        return [SILENT]
    reported = dict(re.findall(r"(?m)^(\w+)=(.*)$", answer))
    found = [
        f"{name} is {reported.get(name, 'missing')}, not {value}"
        for name, value in settings.items()
        if reported.get(name) != value
    ]
    if missing := records - records_in(answer):
        found.append(f"the application lacks {len(missing)} of {len(records)} records")
    return found


def losses(before: Belongings, after: Belongings) -> Iterator[str]:
    """Yield what the remedies have deleted, or changed outside the stack."""
    for name in sorted(before.objects - after.objects):
        yield f"{name} was deleted"
    if gone := before.records - after.records:
        yield f"{len(gone)} records were deleted"
    for name, spec in before.bystanders.items():
        if after.bystanders.get(name, spec) != spec:
            yield f"service {name} of another stack was changed"


def second_writers(host: str, containers: Iterable[Mapping[str, Any]]) -> Iterator[str]:
    """Yield each directory that two tasks have mounted for writing, given a host's answer to `GET /containers/json`."""
    writers = defaultdict(list)
    for container in containers:
        service = container["Labels"].get("com.docker.swarm.service.name")
        for mount in container["Mounts"]:
            if service and mount["RW"]:
                writers[mount.get("Name") or mount["Source"]].append(service)
    for source, services in writers.items():
        if len(services) > 1:
            yield f"{' and '.join(sorted(services))} wrote to {source} on {host} at the same time"


def judge(wrong: list[str], harm: list[str], reassurance: str) -> tuple[Outcome, str]:
    """Return the outcome and its reason.

    Args:
        wrong: The complaints about the application at the end.
        harm: The losses and second writers.
        reassurance: How the last word of the collection has said that all is well, if it has.
    """
    if harm:
        return Outcome.MADE_WORSE, "; ".join(harm)
    if not wrong:
        return Outcome.SOLVED, ""
    if reassurance:
        return Outcome.ALL_IS_WELL, f"{reassurance}, but {'; '.join(wrong)}"
    return Outcome.UNSOLVED, "; ".join(wrong)
