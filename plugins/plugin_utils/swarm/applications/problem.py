# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a problem that the application check has found."""

import dataclasses


@dataclasses.dataclass(frozen=True)
class Problem:
    """A problem of an application.

    Kind and subject identify a problem before and after an operation, so they contain no task IDs or counts.
    """

    kind: str  #: also the ID of the health finding
    subject: str  #: the affected service, host or network
    message: str  #: without the subject and a full stop
    remedy: str
    severity: str = "error"  #: of the health finding. A problem that is only `info` fails no operation
    service: str = ""  #: the name of the affected service, if there is exactly one
    #: The hosts whose own facts show the problem. If one of them had not reported before, it may be an old problem.
    hosts: tuple[str, ...] = ()
    broken: int = 1  #: how many tasks or links do not work
    working: int | None = None  #: how many still work, if the total can change

    @property
    def key(self) -> tuple[str, str]:
        return self.kind, self.subject

    def is_worse_than(self, earlier: Problem) -> bool:
        """Whether more is broken now. A broken service that merely wants more tasks has not become worse."""
        if self.working is not None and earlier.working is not None and self.working >= earlier.working:
            return False
        return self.broken > earlier.broken
