# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registered result of a task on one host: how the task ended, and the module's typed result."""

import functools
import typing as t

from ....module_utils import say
from ....module_utils.message import Message
from ....module_utils.message_json import unpack
from .decoding import decode

_TRACEBACK = "Traceback (most recent call last):"


def message_of(registered: t.Mapping[str, t.Any]) -> str:
    """Return the message of an unpacked result. One that is not ours becomes a quotation.

    A host that shuts down can take a starting module's files away. Ansible then appends the module's traceback to the
    connection error, which would make a restart look like a defect.
    """
    message: str = registered.get("msg") or ""
    if not registered.get("unreachable") or _TRACEBACK not in message:
        return message if isinstance(message, Message) else say.quoted(message)
    connection_error, dummy, traceback = message.partition(_TRACEBACK)
    last_line = traceback.strip().rpartition("\n")[2]
    return say.quoted(
        f"{connection_error}the connection ended while a module ran, as it does when the host restarts ({last_line}). "
        "Repeat the run when the host is up."
    )


class Outcome[T]:
    """A task's result. Use the type object where only its success matters."""

    def __init__(self, kind: type[T], registered: t.Mapping[str, t.Any], path: str = "") -> None:
        self._kind = kind
        registered = unpack(registered)
        self._registered = registered
        self._path = path
        self.skipped = not registered or bool(registered.get("skipped"))
        self.unreachable = bool(registered.get("unreachable"))  #: also if nothing was registered for the host
        self.failed = bool(registered.get("failed"))
        self.changed = bool(registered.get("changed"))
        self.message = message_of(registered)
        self.error: str = registered.get("error") or ""  #: the kind of a SwarmError, such as "refused"
        self.error_details: t.Mapping[str, t.Any] = registered.get("error_details") or {}

    @property
    def succeeded(self) -> bool:
        return not (self.skipped or self.failed or self.unreachable)

    @property
    def cause(self) -> str:
        """Why the task, or the first item of its loop, failed; without a full stop. Empty if it did not fail."""
        if not self.failed and not self.unreachable:
            return ""
        first = next((item for item in self.items if item.failed), self)
        return (first.message or "the host did not answer").rstrip(". ")

    @functools.cached_property
    def value(self) -> T | None:
        """The module's result; None unless the task succeeded. Raises BadResult if it does not match its type."""
        return self.read_as(self._kind) if self.succeeded else None

    @functools.cached_property
    def items(self) -> list[Outcome[T]]:
        """The outcomes of a loop's items."""
        return [
            type(self)(self._kind, item, f"{self._path}[{index}]")
            for index, item in enumerate(self._registered.get("results") or ())
            if isinstance(item, t.Mapping)  # the module dnf returns strings under the same key
        ]

    def loop_item[U](self, kind: type[U]) -> U:
        """Return the item of the loop that this outcome belongs to."""
        variable = self._registered.get("ansible_loop_var", "item")
        return self._decode(kind, self._registered.get(variable), f"{self._path}.{variable}")

    def read_as[U](self, kind: type[U]) -> U:
        """Parse the result however the task ended, for the facts that a module also returns when it fails."""
        return self._decode(kind, self._registered, self._path)

    def _decode[U](self, kind: type[U], value: t.Any, path: str) -> U:
        return decode(kind, value, path)
