# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for a manager after a cold backup, and resume its workloads."""

from __future__ import annotations

import contextlib

from ... import say
from ...errors import Locked, NotAManager, QuorumLost, SwarmError, Unreachable, Unsettled, WrongKey
from ...module import Host
from ...wait import wait_for
from ...workloads.node_rules import membership
from ..hosts.restart import heal_down_node
from .own_workloads import OwnWorkloads
from .source import BackupSource

#: The errors that a manager may return after a start, or during a change of leader.
TRANSIENT = (Unsettled, QuorumLost, Unreachable, NotAManager, Locked)
_UNLOCK = "The manager is locked: run quorate.swarm.unlock with the new key, which docker swarm unlock-key prints on another manager"


class Resumption:
    """The steps after a cold backup. They run at most once, and the outcome is cached for all callers."""

    def __init__(self, host: Host, source: BackupSource, workloads: OwnWorkloads) -> None:
        self.host = host
        self.source = source
        self.workloads = workloads
        self._has_resumed = False
        self._error: SwarmError | None = None

    def run(self) -> SwarmError | None:
        """Wait for this manager after a stop and resume its applications, once. Returns why they are not back."""
        if not self._has_resumed:
            self._has_resumed = True
            try:
                with self.host.steps.step("wait until reachable"):
                    self._resume_workloads()
            except SwarmError as error:
                self._error = error
        return self._error

    def _resume_workloads(self) -> None:
        try:
            self._wait_until_ready()
        except SwarmError:
            self.workloads.resume_containers()
            raise
        self.workloads.resume()

    def _unlock(self) -> None:
        try:
            with contextlib.suppress(Unsettled):
                self.host.unlock(self.source.unlock_key)
        except WrongKey as error:
            raise WrongKey("unlock this manager", "the unlock key was rotated during the backup", _UNLOCK) from error

    def _wait_until_ready(self) -> None:
        def waiting() -> list[str]:
            local = self.host.engine.local_state()
            if local.state == "error":  # the engine retries after some errors
                cause = say.text("its engine reports: {}", say.quoted(local.error))
                raise Unsettled("start the manager", cause, "Fix the cause, then restart the engine")
            if not self.source.unlock_key and local.state == "locked":
                raise Locked("unlock this manager", "autolock was switched on meanwhile", _UNLOCK)
            self._unlock()
            nodes = self.host.engine.nodes()
            unknown = [node.name for node in nodes if node.state == "unknown"]
            state = next((node.state for node in nodes if node.id == self.source.node.id), "not listed")
            if state != "ready" or membership(nodes, self.source.node.id) not in ("leader", "follower"):
                unknown.append(f"this manager ({state})")
            return unknown

        heal_down_node(self.host, timeout=self.host.params["wait_timeout"])
        wait_for(
            waiting,
            lambda names: not names,
            attempted=say.text("confirm that {} is ready and reachable after its start", self.source.node.name),
            timeout=self.host.params["wait_timeout"],
            sleep=0.2,
            tolerate=TRANSIENT,
            remedy="The engine is running. Run quorate.swarm.swarm_info on this host for details",
        )
