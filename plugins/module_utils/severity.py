# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The severity of a line for the operator, and how it passes through the result of a task."""

from __future__ import annotations

import dataclasses
import enum
import typing as t
from collections.abc import Mapping

from .encoding import Json, key_of

#: Key in a result: the severity of each warning and error in it, by its path, such as /copies/0/lines/2.
SEVERITIES = "severities"


class Severity(enum.Enum):
    """The summary callback colours and counts warnings and errors, and keeps those of a report for the end."""

    INFO = "info"
    WARNING = "warning"
    ERROR = "error"


class RatedLine(str):
    """A line with its severity. Formatting it into another string gives an ordinary line: use prefixed()."""

    severity = Severity.INFO

    def to_json(self) -> str:
        return str(self)


def warning(text: str) -> str:
    """Return `WARNING: text` as a warning."""
    return with_severity(f"WARNING: {text}", Severity.WARNING)


def failed(text: str) -> str:
    """Return `FAILED: text` as an error. Only Plan.failures makes a run fail."""
    return with_severity(f"FAILED: {text}", Severity.ERROR)


def with_severity(text: str, severity: Severity) -> str:
    """Return a line that states its severity in its own words."""
    line = RatedLine(text)
    line.severity = severity
    return line


def prefixed(prefix: str, line: str) -> str:
    """Put a subject or an indentation before a line, and keep its severity."""
    return with_severity(prefix + line, severity_of(line))


def severity_of(line: str) -> Severity:
    return line.severity if isinstance(line, RatedLine) else Severity.INFO


def severities_entry(result: object) -> Json:
    """What to add to an encoded result, in which lines are plain strings. Empty without warnings and errors."""
    found = dict(_severities(result, ""))
    return {SEVERITIES: found} if found else {}


def with_severities(registered: t.Mapping[str, t.Any]) -> t.Mapping[str, t.Any]:
    """Return a registered result whose lines have their severities again."""
    severities = registered.get(SEVERITIES)
    return _rated(registered, "", severities) if isinstance(severities, Mapping) else registered


def _severities(value: t.Any, path: str) -> t.Iterator[tuple[str, str]]:
    if isinstance(value, str):
        if severity_of(value) is not Severity.INFO:
            yield path, severity_of(value).value
    elif isinstance(value, (dict, list, tuple)):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _severities(item, f"{path}/{key}")
    elif dataclasses.is_dataclass(value):
        for field in dataclasses.fields(value):
            yield from _severities(getattr(value, field.name), f"{path}/{key_of(field)}")


def _rated(value: t.Any, path: str, severities: t.Mapping[str, str]) -> t.Any:
    if isinstance(value, Mapping):
        return {key: _rated(item, f"{path}/{key}", severities) for key, item in value.items()}
    if isinstance(value, list):
        return [_rated(item, f"{path}/{index}", severities) for index, item in enumerate(value)]
    if isinstance(value, str) and path in severities:
        return with_severity(value, Severity.ERROR if severities[path] == Severity.ERROR.value else Severity.WARNING)
    return value
