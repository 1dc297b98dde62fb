# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Swap a repaired copy in, and let this manager lead its swarm alone."""

from __future__ import annotations

import dataclasses

from ... import say
from ...address import host_of
from ...errors import Refused
from ...module import Host
from ...results.repair import Loss
from ...state import suspension
from ...state.facts import StateFacts
from ...state.node_keys import unlock_key_text
from ..recovery.force_new_cluster import ForceNewCluster
from ..recovery.recover import require_down
from ..recovery.revocation import Revocation
from .diagnosis import Diagnosis
from .protection import protect_state, set_network_database_aside
from .stored import ATTEMPTED
from .trial import boot, create_trial_copy, write_copy


class RepairAlone(ForceNewCluster):
    """A repair that forces a new cluster.

    The copy counts as a foreign state: its log may differ from that of every other manager.
    """

    what = "repair"
    copies_own_state = False

    def __init__(self, host: Host, diagnosis: Diagnosis) -> None:
        super().__init__(host)
        self._diagnosis = diagnosis
        key = diagnosis.stored.unlock_key
        self.old_key = unlock_key_text(key) if key else ""

    def preview(self) -> None:
        """Record in the findings how the repair would affect the applications. Only a trial copy is written, and removed again."""
        self.require_replaceable()
        with create_trial_copy(self.host, self._diagnosis) as (copy, facts):
            self.plan_workloads(copy, facts)
            if self._diagnosis.has_expired_root_ca:  # the other managers are stopped next, and could not start again
                boot(self.host, copy, facts)

    def run(self, loss: Loss | None) -> str | None:
        """Repair the manager, and return where its old state is kept."""
        self.require_replaceable()
        self._require_consent(loss)
        with protect_state(self.host, self._diagnosis), create_trial_copy(self.host, self._diagnosis) as (copy, facts):
            with self.steps.step("fence the other managers"):
                require_down(facts, self.peers_of(facts), down=self.params["down_managers"])
            self.plan_workloads(copy, facts)
            boot(self.host, copy, facts)
            set_network_database_aside(self.host, self._diagnosis)
        # A repair keeps the address. The role warns if that no longer leads to this host.
        self.lone.addresses = {*self.lone.addresses, host_of(facts.address or "")}
        self.revocation = Revocation(join_tokens=loss is not None and loss.drops_committed)
        try:
            replaced = self.replace_state()[1]
        finally:
            suspension.resume(self.aside)
        if self.revocation.join_tokens:
            self.host.warn(
                "Both join tokens were replaced, because a lost log entry may have revoked them. "
                "Put the new ones into your scripts and host templates"
            )
        return replaced.quarantine

    def _require_consent(self, loss: Loss | None) -> None:
        if loss is not None and loss.drops_committed and not self.params["allow_dropping_committed"]:
            cause = say.text("the damage is in the middle of its raft log. {}", say.join(". ", loss.summary))
            remedy = say.text("{} to accept this loss", say.capitalized(say.switch("allow_dropping_committed")))
            raise Refused(ATTEMPTED, cause, remedy, loss=dataclasses.asdict(loss))

    def complete(self) -> StateFacts:
        if self._diagnosis.is_loaded:  # the engine may have written since the diagnosis
            del self._diagnosis.stored.saved
        facts = write_copy(self._diagnosis, self.copy)
        if self._diagnosis.is_loaded:
            self.plan_workloads(self.copy, facts)
        return facts
