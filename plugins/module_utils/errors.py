# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection's errors, and the classification of Engine API errors."""

from __future__ import annotations

import re
import typing as t

from . import say
from .message import Kind, Message
from .redaction import one_line


class SwarmError(Exception):
    """A failed operation, with its cause and remedy.

    Args:
        attempted: What was attempted, on which host or object, as a phrase in the infinitive ("read the node list").
        cause: Why it failed; defaults to the class attribute.
        remedy: What the operator does next, as a sentence; defaults to the class attribute.
        details: Machine-readable facts. They are returned as `error_details` and must not hold secrets.
    """

    #: Machine-readable identifier, derived from the class name, such as `not_a_manager`.
    kind = "swarm_error"
    cause = ""
    remedy = ""

    def __init__(
        self, attempted: say.Wording, cause: say.Wording = "", remedy: say.Wording = "", **details: t.Any
    ) -> None:
        self.attempted = say.worded(attempted)
        self.details = details
        self.cause = say.worded(cause) or self.cause
        self.remedy = say.worded(remedy) or self.remedy
        super().__init__(str(self))

    def __init_subclass__(cls) -> None:
        cls.kind = re.sub(r"\B(?=[A-Z])", "_", cls.__name__).lower()

    def __str__(self) -> str:
        remedy = (" ", self.remedy.rstrip("."), ".") if self.remedy else ()
        return say.text(
            "Could not {}: {}", self.attempted, Message.of(Kind.REASON, self.cause.rstrip("."), ".", *remedy)
        )


class NotAManager(SwarmError):
    """The engine is a worker, or in no swarm at all, and so cannot answer for the swarm."""

    cause = "this node is not a swarm manager"
    remedy = "Run this on a manager of the swarm"


class Locked(SwarmError):
    """The manager's key is sealed by autolock, and it waits for the unlock key."""

    cause = "this manager is locked (autolock)"
    remedy = "Unlock it with its unlock key, then run again"


class QuorumLost(SwarmError):
    """The managers that can reach one another are fewer than the majority: no leader, no reads, no writes."""

    cause = "the swarm has no leader: fewer managers than the majority can reach one another"
    remedy = "Bring the missing managers back first; force a new cluster only if they are permanently lost"


class Unsettled(SwarmError):
    """The swarm gave no decisive answer in time: an election may be running, or nodes are in state unknown."""

    cause = "the swarm did not respond in time"
    remedy = "An election may be running: wait half a minute and run again"


class Unreachable(SwarmError):
    """The engine's API did not answer: it is down, or the address is wrong."""


class PermissionDenied(SwarmError):
    """This user may not access the engine's socket or state files."""


class EngineError(SwarmError):
    """The engine rejected a request for a reason that no other error class covers."""


class OutOfSequence(EngineError):
    """The object was modified between our read and our write."""

    cause = "the object was modified concurrently"
    remedy = "Run again"


class BadArchive(SwarmError):
    """A backup archive or a state directory is damaged or invalid."""


class CopyFailed(SwarmError):
    """A copy of an archive could not be written, read back or removed, or differs from the original."""


class BadCopy(CopyFailed):
    """A copy of data has arrived whole, and is unusable."""


BadCopy.kind = CopyFailed.kind


class BadEscrow(SwarmError):
    """The unlock key escrow cannot be read or written, or a value to store is not an unlock key."""


class WrongKey(SwarmError):
    """An unlock key is malformed or incorrect."""

    cause = "the engine rejected the unlock key"
    remedy = "Use the key that was current on this manager"


class WrongPassword(SwarmError):
    """No known password opens a backup. That says nothing about its content."""


class Refused(SwarmError):
    """A safety check failed. The remedy names the option that overrides it, if there is one."""


class UpdateFailed(SwarmError):
    """The update of a service was paused or rolled back, because new tasks of it do not run."""


class DaemonFailed(SwarmError):
    """The engine's service did not stop or start."""


class TimedOut(SwarmError):
    """The awaited state was not reached in time."""


class MissingLibrary(SwarmError):
    """A Python library, or a program, that is needed is not installed."""


#: Lower-case patterns of the engine's messages for each error class. The engine uses status 503 for three of these and 500
#: for two, so the text decides (docs/development/swarm_behaviour.md, Unlock and Loss of the quorum and Members and Tasks; moby
#: daemon/cluster/errors.go).
_PATTERNS: dict[type[SwarmError], str] = {
    Locked: "encrypted and needs to be unlocked|encrypted and locked",
    QuorumLost: "does not have a leader|too few managers are online|no elected primary cluster manager",
    Unsettled: "deadlineexceeded|deadline exceeded|node lost leader status|leader has changed",
    NotAManager: "not a swarm manager|not part of a swarm",
    OutOfSequence: "out of sequence",
    WrongKey: "invalid key",
}
#: What a manager answers while the swarm elects a leader. Waits tolerate these.
ELECTION_ERRORS = (Unsettled, QuorumLost)


def error_from_answer(*, attempted: str, status: int, message: str) -> SwarmError:
    """Classify an Engine API error by its message."""
    text = one_line(message)
    for kind, pattern in _PATTERNS.items():
        if re.search(pattern, text.lower()):
            return kind(attempted, status=status, message=text)
    return EngineError(
        attempted, say.text("the engine answered {}: {}", status, say.quoted(text)), status=status, message=text
    )


def error_text(error: Exception) -> str:
    """Return the message of a SwarmError, and any other error as a quotation."""
    return str(error) if isinstance(error, SwarmError) else say.quoted(error)


def failure(error: SwarmError) -> dict[str, t.Any]:
    """Return the result of a task that failed with this error."""
    return {"failed": True, "msg": str(error), "error": error.kind, "error_details": error.details}
