# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the data that a service has left by changing its mounts, and how to get it back. Pure."""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.workloads.former_mounts import LeftData, Migration
from .....module_utils.workloads.workload import Workloads

LEFT_MOUNT = "service_left_data"
MAY_HAVE_LEFT_MOUNT = "service_may_have_left_data"


@dataclasses.dataclass(frozen=True)
class LeftMounts:
    """All data that one service has left, oldest first."""

    left: list[LeftData]
    what: str  #: a clause whose subject is `it`

    @classmethod
    def by_service(cls, found: t.Iterable[LeftData], workloads: Workloads) -> list[LeftMounts]:
        """Group the data by service. A service that has certainly left some data is reported only for that."""
        seen = sorted(
            (left for left in found if left.migration is not Migration.UNSEEN), key=lambda left: left.former.until
        )
        grouped = []
        for name in sorted({left.former.service for left in seen}):
            own = [left for left in seen if left.former.service == name]
            own = [left for left in own if left.migration is Migration.MISSED] or own
            grouped.append(cls(own, say.join("; ", (_clause(left, workloads) for left in own))))
        return grouped

    @property
    def service(self) -> str:
        return self.left[0].former.service

    @property
    def is_certain(self) -> bool:
        return self.left[0].migration is Migration.MISSED

    @property
    def kind(self) -> str:
        """The ID of the health finding."""
        return LEFT_MOUNT if self.is_certain else MAY_HAVE_LEFT_MOUNT

    @property
    def acceptance(self) -> str:
        """How to end the finding without going back, as the end of a sentence."""
        sources = ", ".join(sorted({str(left.former.data) for left in self.left}))
        return f"remove {sources}, or add it to swarm_disposable_volumes"

    @property
    def remedy(self) -> str:
        accept = f"If you no longer need the old data, {self.acceptance}"
        if not self.is_certain and self.left[0].instead:  # no command: going back would undo a migration
            return f"Check that the application has its data, or else deploy the earlier version. {accept}"
        command = go_back_command(self.service, self.left[0].former.until)
        kept = ", which keeps what it has written since" if self.left[0].instead else ""
        return say.text(t"To go back{kept}: {command}. {accept}")


def go_back_command(service: str, at: str) -> str:
    """Return the command that returns a service to its state at a time or a recovery point."""
    return say.playbook("bring_back", {"bring_back": f"service/{service}", "bring_back_at": at})


def _clause(left: LeftData, workloads: Workloads) -> str:
    former = left.former
    old = say.text(t"{former.data} on {say.node(workloads.hostname(former.node_id))}")
    verb = "is still" if left.migration is Migration.MISSED else "may still be only"
    return say.text(t"it mounts {left.instead or 'no volume'} at {former.target} now, but its data {verb} in {old}")
