# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A message for the operator: a string that remembers the text and the typed values from which say.py has built it."""

from __future__ import annotations

import enum
import typing as t


class Severity(enum.Enum):
    """The summary callback colours and counts warnings and errors, and keeps those of a report for the end."""

    INFO = "info"
    WARNING = "warning"
    ERROR = "error"


class Kind(enum.Enum):
    """What a message or one of its values is. The function of the same name in say.py explains each.

    Recovery points store these numbers, so none may change.
    """

    TEXT = 1
    REASON = 2  #: the cause and the remedy of a SwarmError
    QUOTED = 3
    LITERAL = 4
    COMMAND = 5
    PLAYBOOK = 6
    AD_HOC = 7
    OPTION = 8
    SWITCH = 9
    NODE = 10
    SWARM = 11
    SWARM_LABEL = 12
    KEY = 13


class Message(str):
    """The string is the wording for a reader who knows nothing of the run. It is also what gets stored.

    `+`, slices, strip(), rstrip() and splitlines() keep the values. An f-string or str.join() loses them.

    Attributes:
        parts: Plain strings, which are printed as they are, and further messages. Together they are the string.
    """

    kind = Kind.TEXT
    parts: tuple[str, ...] = ()
    severity = Severity.INFO

    @classmethod
    def of(cls, kind: Kind, *parts: str, severity: Severity = Severity.INFO) -> Message:
        """Build a message from its parts."""
        message = cls("".join(parts))
        message.kind = kind
        message.parts = parts
        message.severity = severity
        return message

    def with_parts(self, parts: t.Iterable[str]) -> Message:
        """Return a message of the same kind and severity."""
        return Message.of(self.kind, *parts, severity=self.severity)

    def __add__(self, other: str) -> Message:
        return Message.of(Kind.TEXT, self, other)

    def __radd__(self, other: str) -> Message:
        return Message.of(Kind.TEXT, other, self)

    def __getitem__(self, index: t.SupportsIndex | slice) -> str:
        """Cut the message. A value that is cut becomes ordinary text, unless it is an error."""
        if not isinstance(index, slice) or index.step:
            return super().__getitem__(index)
        start, end, dummy = index.indices(len(self))
        if (start, end) == (0, len(self)):
            return self
        parts = []
        for part in self.parts:
            if start < len(part) and end > 0:
                parts.append(part[max(start, 0) : end])
            start -= len(part)
            end -= len(part)
        return Message.of(self.kind if self.kind in (Kind.REASON, Kind.QUOTED) else Kind.TEXT, *parts)

    def rstrip(self, characters: str | None = None) -> str:
        return self[: len(super().rstrip(characters))]

    def strip(self, characters: str | None = None) -> str:
        return self[len(self) - len(self.lstrip(characters)) :].rstrip(characters)

    def splitlines(self, keepends: bool = False) -> list[str]:
        lines = []
        start = 0
        for line, whole in zip(super().splitlines(keepends), super().splitlines(True)):
            lines.append(self[start : start + len(line)])
            start += len(whole)
        return lines


def walk(text: str) -> t.Iterator[str]:
    """Yield a text, and then its parts at every depth."""
    yield text
    if isinstance(text, Message):
        for part in text.parts:
            yield from walk(part)


def masked(text: str, mask: t.Callable[[str], str]) -> str:
    """Apply a function that hides something, such as a secret, and keep the values of a message if possible."""
    wanted = mask(str(text))
    if not isinstance(text, Message):
        return wanted
    kept = text if text == wanted else text.with_parts(masked(part, mask) for part in text.parts)
    return kept if kept == wanted else Message.of(Kind.TEXT, wanted, severity=text.severity)


def kind_of(text: str) -> Kind:
    return text.kind if isinstance(text, Message) else Kind.TEXT


def severity_of(line: str) -> Severity:
    return line.severity if isinstance(line, Message) else Severity.INFO


def reason_of(error: str) -> str:
    """Return the text of a SwarmError without what was attempted, and any other text as it is."""
    parts = error.parts if isinstance(error, Message) else ()
    return next((part for part in parts if kind_of(part) is Kind.REASON), error)


def without_remedy(error: str) -> str:
    """Return the text of a SwarmError, or its reason, up to the end of the cause. Other text only loses its full stop."""
    reason = reason_of(error)
    cause = reason.parts[0] if isinstance(reason, Message) and reason.kind is Kind.REASON else reason.rstrip(".")
    return error[: len(error) - len(reason) + len(cause)]
