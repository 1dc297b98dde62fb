# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes an error that a report has printed already."""

from __future__ import annotations

import re
import typing as t

from .plan_display import printable

#: What a report may leave out when it quotes an error.
_LEAD_IN = re.compile(r"^(Task failed: |(Module|Action) failed: |Could not [^:]*: |swarm \w+: )+")


def is_said(error: str, lines: t.Iterable[str]) -> bool:
    """Whether one of the lines has the cause of an error."""
    cause = _LEAD_IN.sub("", normalized(error))
    return any(cause in normalized(line) for line in lines)


def normalized(text: str) -> str:
    return " ".join(printable(text).split()).rstrip(". ")
