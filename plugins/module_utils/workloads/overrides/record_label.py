# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the label that records a temporary change. Pure.

One rule holds for all such labels: one that is damaged, or has an unknown version, is never overwritten or removed.
"""

from __future__ import annotations

import typing as t

from ... import say
from ...encoding import Json
from ...errors import Refused
from ...parsing.json_documents import parse_json

Record = t.TypeVar("Record")

UNREADABLE = "it is damaged, or was written by a newer release of quorate.swarm"
#: What a parser raises for a string that is not in its format.
PARSE_ERRORS = (ValueError, TypeError, KeyError)


def labels_of(spec: Json) -> dict[str, str]:
    return dict(spec.get("Labels") or {})


def read_label(spec: Json, label: str, parse: t.Callable[[str], Record]) -> Record | None:
    """Parse a label of a service; None if the service does not have it. Raises Refused if it is unreadable."""
    value = labels_of(spec).get(label)
    if value is None:
        return None
    try:
        return parse(value)
    except PARSE_ERRORS as error:
        attempted = f"read the label {label} of service {spec['Name']}"
        raise Refused(attempted, UNREADABLE, unreadable_remedy(spec, label), label=label) from error


def unreadable_remedy(spec: Json, label: str) -> str:
    command = say.command("docker service update --label-rm {} {}", label, spec["Name"])
    return "Use the release that wrote it. Or check the replicas and the placement of the service, and run: " + command


def json_record(value: str, shape: t.Any, *versions: int) -> dict[str, t.Any]:
    """Parse a JSON object of this shape and one of these versions. Raises one of PARSE_ERRORS."""
    record: dict[str, t.Any] = parse_json(value, shape, "the label")
    if record["version"] not in versions:
        raise ValueError("unknown version")
    return record
