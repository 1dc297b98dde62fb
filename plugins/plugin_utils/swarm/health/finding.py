# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A problem that a health check found."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.encoding import OMIT_NONE
from ....module_utils.engine.quorum import Reason
from ..applications.problem import Problem

#: Most severe first.
SEVERITIES = ("error", "warning", "info")
#: Findings that leave the state of a swarm uncertain. They cannot be accepted, and they block repairs.
UNCERTAIN_STATE = ("views_differ", "two_swarms", "node_id_twice")


@dataclasses.dataclass(frozen=True)
class Finding:
    id: str  #: stable across releases
    severity: str  #: one of SEVERITIES
    what: str  #: the problem, with its figures
    object: str = ""  #: the affected node, host or service; a check leaves it empty for the whole swarm
    remedy: str = dataclasses.field(kw_only=True)
    #: The target of a mount whose former source has the service's data. health then looks for the state before that change.
    left_mount: str | None = dataclasses.field(default=None, kw_only=True, metadata=OMIT_NONE)
    #: What is left of the remedy once that state is known, if the remedy has its own way back.
    acceptance: str | None = dataclasses.field(default=None, kw_only=True, metadata=OMIT_NONE)


Findings = t.Iterator[Finding]


def from_reasons(reasons: t.Iterable[Reason], severity: str, subject: str = "") -> Findings:
    for reason in reasons:
        yield Finding(reason.code, severity, reason.message, subject, remedy=reason.remedy)


def from_problem(problem: Problem) -> Finding:
    return Finding(problem.kind, problem.severity, problem.message, problem.subject, remedy=problem.remedy)


def clock_remedy(host: str) -> str:
    return say.text(t"Synchronize the clock of {host}, for example with chrony or systemd-timesyncd")
