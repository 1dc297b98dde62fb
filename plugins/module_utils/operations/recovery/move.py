# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the only manager of a swarm an address of its host, in a copy of its state that is then swapped in."""

from __future__ import annotations

import dataclasses

from ...address import host_of
from ...engine.survey import survey
from ...errors import Refused
from ...results.move import MoveResult
from ...results.steps import steps_taken
from ...state import node_keys
from ...state.facts import StateFacts, read_state
from ...state.relocation import raft_address
from .force_new_cluster import require_fenced
from .recover import Recover

_ATTEMPTED = "move this manager to a new address"


def require_alone(facts: StateFacts) -> None:
    """Refuse a store with other managers. They hold the same log, and would keep the old address."""
    members = facts.contents.members if facts.contents else ()
    others = [member for member in members if member.node_id != facts.node_id]
    if others:
        raise Refused(
            _ATTEMPTED,
            f"its swarm has other managers, at {', '.join(member.address for member in others)}",
            "Run the playbook quorate.swarm.move_manager, which rejoins it through them. If they are permanently lost, run "
            "quorate.swarm.recover_quorum with recover_quorum_move_address=true",
            managers=[member.node_id for member in others],
        )


class ManagerMove(Recover):
    """One change of this manager's address. The engine may be in any state, or down."""

    what = "move"

    def plan(self) -> MoveResult:
        """Decide which addresses change, and check that they may. Changes nothing.

        Returns: what swarm_move returns in check mode.
        """
        keys = node_keys.parse_unlock_keys(self.params["unlock_keys"])
        with self.steps.step("check the state directory"):
            if read_state(self.state.path, live=True, with_raft=False).role != "manager":
                cause = f"{self.state.path} does not hold the state of a manager"
                raise Refused(_ATTEMPTED, cause, "Run this on the manager, or restore a backup")
            facts = self.open_state(keys, attempted=_ATTEMPTED)
            for problem in facts.problems:
                raise problem
        require_alone(facts)
        self.plan_addresses(facts, move=True, attempted=_ATTEMPTED, remedy="")
        if self.relocation is not None:
            self.require_replaceable()
            self.state.require_room()
            with self.steps.step("inspect the workloads"):
                self.plan_workloads(self.state.path, facts)
            with self.steps.step("fence the other managers"):  # a clone of this host may run at the old address
                require_fenced(self.peers_of(facts))
        previous = raft_address(facts)
        network = self.relocation.network if self.relocation else facts.network
        return MoveResult(
            changed=self.relocation is not None,
            relocated=self.relocation is not None,
            cluster_id=facts.cluster_id or "",
            node_id=facts.node_id or "",
            address=host_of(self.relocation.address if self.relocation else previous),
            moved_from=host_of(previous) if self.moves else None,
            listen_address=network.listen_address,
            data_path_address=network.data_path_address,
            impact=self.findings.impact or [],
            staying=self.findings.staying or {},
            left_data=self.parking.left_data() if self.parking else [],
            steps=steps_taken(self.steps),
        )

    def complete(self) -> StateFacts:
        facts = super().complete()
        require_alone(facts)  # one may have joined until the engine stopped
        return facts

    def carry_out(self, planned: MoveResult) -> MoveResult:
        """Give the manager its new addresses, or roll back and raise. If it has them already, clean up after an interrupted move."""
        if not planned.relocated:
            return dataclasses.replace(planned, changed=survey(self.engine).state == "manager" and self.tidy())
        dummy, replaced = self.replace_state()
        return dataclasses.replace(planned, quarantine=replaced.quarantine, steps=steps_taken(self.steps))
