# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints a notice that several hosts or services share as one line."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ....module_utils.listing import abridged
from ..planning.lines import Severity, condensed, with_severity

#: How a node reports a parked task that needs no attention (module_utils/operations/recovery/park.py).
_STAYS = re.compile(r"\S+: (\S+) will stay with its data \([^()]*\)")


@dataclasses.dataclass(frozen=True)
class Notice:
    """A problem of one host, service or network."""

    severity: Severity
    kind: str
    subject: str
    message: str
    remedy: str


def merged_lines(notices: t.Iterable[Notice]) -> list[str]:
    """One line for each group of notices that differ only in their subject, in the order of their first."""
    groups: dict[tuple[str, ...], list[Notice]] = {}
    for notice in notices:
        subject = rf"(?<![\w-]){re.escape(notice.subject)}(?![\w-])"
        remedy = re.sub(r" --limit \S+", "", notice.remedy)  # that option may list all subjects
        around_subject = re.split(subject, remedy) if notice.subject else [remedy]
        groups.setdefault((notice.severity.name, notice.kind, notice.message, *around_subject), []).append(notice)
    return [_line(group) for group in groups.values()]


def _line(group: list[Notice]) -> str:
    first = group[0]
    remedy = first.remedy
    if any(notice.remedy != remedy for notice in group):
        remedy = f"For {first.subject}, and likewise for the others: {remedy}"
    named = heading(first.kind, ", ".join(notice.subject for notice in group if notice.subject))
    return with_severity(f"{first.severity.name} {named}: {first.message}. {remedy}", first.severity)


def heading(kind: str, subject: str) -> str:
    """Return the code of a finding with its subject. One about the whole swarm has none."""
    return f"{kind} ({subject})" if subject else kind


def with_staying_tasks_counted(lines: t.Sequence[str]) -> list[str]:
    """Give the tasks that keep their data one brief line, so that those which do not keep it stand out."""
    tasks = {}
    for line in lines:
        if match := _STAYS.fullmatch(line):
            tasks[line] = match[1]
    if len(tasks) < 2:
        return list(lines)
    brief = f"{len(tasks)} tasks will stay with their data: {abridged(tasks.values())}"
    replacements = dict(zip(tasks, condensed(list(tasks), brief), strict=True))
    return [replacements.get(line, line) for line in lines]
