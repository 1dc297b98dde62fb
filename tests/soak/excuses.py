# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which problems a history has made unavoidable. A warning excuses only these."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from soak.problems import DOWN, LEFT, LOST, Problem
from soak.services import Service


@dataclass(frozen=True)
class Circumstances:
    """What a run had to work with.

    Attributes:
        active: The hosts that can run tasks.
        before: The problems that it found.
        cut_off: The services with data that was on none of these hosts, and still is not.
        repaired: The services whose data it was told to restore, or to send them back to.
        was_deployed: Whether somebody deployed the stacks meanwhile, which ends every hold.
    """

    services: Mapping[str, Service]
    active: Collection[str]
    before: Sequence[Problem] = ()
    cut_off: Collection[str] = ()
    repaired: Collection[str] = ()
    was_deployed: bool = False

    def must_wait(self, name: str) -> bool:
        """Whether a service has nowhere to run with its data, or a host is absent."""
        if name not in self.services:
            return name not in self.active
        return not self.services[name].eligible(self.active) or (name in self.cut_off and name not in self.repaired)

    def was_left_down(self, problem: Problem) -> bool:
        """Whether the run found a task down that its restart policy may leave so, and was not to restore or start it."""
        service = self.services[problem.service]
        may_give_up = service.restart and (service.restart.condition == "none" or service.restart.max_attempts)
        was_down = any((old.kind, old.subject) == (DOWN, problem.subject) for old in self.before)
        return bool(problem.kind == DOWN and may_give_up and was_down and problem.service not in self.repaired)

    def is_unavoidable(self, problem: Problem) -> bool:
        if problem.kind == DOWN:
            return self.must_wait(problem.service)
        if problem.kind not in (LEFT, LOST) or problem.service in self.repaired:
            return False
        if problem.kind == LEFT and self.was_deployed and not self.services[problem.service].pin:
            return True
        return any((old.kind, old.subject) == (problem.kind, problem.subject) for old in self.before)
