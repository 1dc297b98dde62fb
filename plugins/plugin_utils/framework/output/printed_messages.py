# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers the messages that a run has printed, so that an error appears once."""

import typing as t

from ....module_utils.message import reason_of, walk


class PrintedMessages:
    """A set of messages, and of all that they contain."""

    def __init__(self, messages: t.Iterable[str] = ()) -> None:
        self._texts: set[str] = set()
        self.add(messages)

    def add(self, messages: t.Iterable[str]) -> None:
        for message in messages:
            for line in (message, *message.splitlines()):
                self._texts.update(map(_comparable, walk(line)))

    def __contains__(self, error: str) -> bool:
        """Whether an error is one of the messages or a value in one. A report may leave out what was attempted."""
        return _comparable(error) in self._texts or _comparable(reason_of(error)) in self._texts


def _comparable(text: str) -> str:
    """Drop what differs between an error and its quotation: the kind of spaces, and the full stop."""
    return " ".join(text.split()).rstrip(". ")
