# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints a notice that several hosts or services share as one line."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.message import Message, Severity, walk


@dataclasses.dataclass(frozen=True)
class Notice:
    """A problem of one host, service or network."""

    severity: Severity
    kind: str
    subject: str
    message: str
    remedy: str


def merged_lines(notices: t.Iterable[Notice]) -> list[str]:
    """Return one line for each group of notices that differ only in their subject, in the order of their first."""
    groups: dict[tuple[object, ...], list[Notice]] = {}
    for notice in notices:
        plain_parts = (part for part in walk(notice.remedy) if not isinstance(part, Message))
        template = [None if part == notice.subject else part for part in plain_parts if part]
        groups.setdefault((notice.severity, notice.kind, notice.message, *template), []).append(notice)
    return [_line(group) for group in groups.values()]


def _line(group: list[Notice]) -> str:
    first = group[0]
    remedy = first.remedy
    if any(notice.remedy != remedy for notice in group):
        remedy = say.text(t"For {first.subject}, and likewise for the others: {remedy}")
    named = heading(first.kind, say.join(", ", (notice.subject for notice in group if notice.subject)))
    return say.with_severity(t"{first.severity.name} {named}: {first.message}. {remedy}", first.severity)


def heading(kind: str, subject: str) -> str:
    """Return the code of a finding with its subject. One about the whole swarm has none."""
    return say.text(t"{kind} ({subject})") if subject else kind
