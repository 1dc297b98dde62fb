# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the applications on this manager safely through a stop of its engine."""

from __future__ import annotations

import time

from ...engine.model import Node
from ...engine.services.storage import Policy
from ...errors import SwarmError
from ...module import Host
from ...results.interruption import Interruption
from ...workloads.impact import Event, impact_of
from ...workloads.workload import read_workloads
from ..hosts.standalone import remember_containers, start_containers
from ..workloads.hold import REPORTED, hold, release
from ..workloads.outage import wait_until_running


class OwnWorkloads:
    """The tasks and standalone containers of the manager on this host.

    Attributes:
        impact: What a stop will do to them.
        interrupted: The outages, after resume().
    """

    def __init__(self, host: Host, node: Node) -> None:
        self._host = host
        self._node = node
        workloads = read_workloads(host.engine, Policy.from_options(host.params), here=node.id)
        self.impact = impact_of(workloads, [node.id], Event.RESTART)
        self.interrupted: list[Interruption] = []
        self._stopped_at: float | None = None

    @property
    def needs_resuming(self) -> bool:
        """Whether the engine was stopped, or there are workloads that hold() may have marked."""
        return self._stopped_at is not None or bool(self.impact.effects or self.impact.containers)

    def hold(self) -> None:
        """Keep the tasks with local data on this node, and record the standalone containers."""
        remember_containers(self._host)
        hold(self._host.engine, self.impact, timeout=self._host.params["wait_timeout"])

    def note_stop(self) -> None:
        """Record the time at which the engine is stopped."""
        self._stopped_at = time.time()

    def resume_containers(self) -> None:
        """Start only the standalone containers, for a node that is not ready. The holds stay, so no task leaves its data."""
        try:
            start_containers(self._host)
        except SwarmError as error:
            self._host.warn(f"The standalone containers may still be stopped. {error}")

    def resume(self) -> None:
        """Wait until the stopped tasks and containers run again, and release the holds. Raises SwarmError for any that do not."""
        engine = self._host.engine
        timeout = self._host.params["wait_timeout"]
        began = self._stopped_at
        containers = start_containers(self._host)
        containers_back = time.time()
        if self.impact.effects:
            release(engine, self._node.id, timeout=timeout, grace=REPORTED if began else 0)
        if began:
            ran = []
            for effect in self.impact.effects:
                ran += [task for task in effect.tasks if task.state == "running"]
            self.interrupted = wait_until_running(engine, ran, timeout=timeout, began=began)
            names = [name for dummy, name in self.impact.containers if name not in containers.removed]
            self.interrupted += [Interruption(name, round(containers_back - began, 1)) for name in names]
        containers.require_started()
