# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the survivor of a lost quorum the only manager of its swarm, once every other one is known to be down.

How a new cluster is forced is in force_new_cluster.py.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ... import say
from ...address import host_of
from ...engine.survey import DECISIVE, Survey, survey
from ...errors import BadArchive, MissingLibrary, Refused, SwarmError, Unsettled
from ...file_names import NODE_KEY
from ...module import Host
from ...raft import store as raft_store
from ...raft import wal
from ...results.backup_info import RaftMemberInfo, UncommittedChange
from ...results.forced_cluster import Peer
from ...results.recover import CompletedRecovery, ManagerIdentity, RecoverResult, RecoveryOutcome
from ...results.steps import steps_taken
from ...state import kept_key, node_keys
from ...state.facts import StateFacts, check_state, read_state
from ...state.inventory import uncommitted_facts
from ...wait import watch
from ..hosts.fence import answers_of, probe_all
from ..keys.own_keys import with_recovered_key
from . import settings_file
from .changed_settings import are_changed, put_back
from .force_new_cluster import MOVE_ADDRESS, ForceNewCluster, require_fenced
from .revocation import expelled_nodes, remove_expelled_nodes

_ATTEMPTED = "recover the swarm on this manager"


def is_lost(found: Survey) -> bool:
    """Decide whether the quorum is lost, after a survey that has waited for elections to end.

    Returns: False when there is a quorum, so that there is nothing to recover.

    Raises:
        Unsettled: The state of the quorum is still unknown.
        SwarmError: This engine is no unlocked manager, so it cannot tell, or has nothing that could be recovered.
    """
    if found.state in ("manager", "quorum_lost"):
        return found.state == "quorum_lost"
    error = t.cast(SwarmError, found.error)
    if found.state in ("pending", "unsettled"):
        cause = "it is not certain that its quorum is lost, because the engine gave no decisive answer: " + error.cause
        option = say.option("settle_timeout")
        remedy = say.text("An election may be running. Run again, and increase {} if this persists", option)
        raise Unsettled(_ATTEMPTED, cause, remedy, state=found.state)
    remedies = {
        "locked": "Unlock it first (swarm_unlock): only an unlocked manager knows whether there is a quorum",
        "daemon_down": "Start the engine first: only a running manager knows whether there is a quorum",
    }
    raise type(error)(_ATTEMPTED, error.cause, remedies.get(found.state, error.remedy), state=found.state)


def require_own_state(facts: StateFacts, *, node_id: str) -> None:
    """Refuse a state directory that is damaged or belongs to another node."""
    for problem in facts.problems:
        raise problem
    if facts.node_id != node_id:
        raise Refused(
            _ATTEMPTED,
            f"the state directory belongs to node {facts.node_id}, but the engine is node {node_id}",
            say.text("Set {} to this engine's state directory", say.option("state_directory")),
        )


def require_down(facts: StateFacts, peers: t.Sequence[Peer], *, down: t.Iterable[str]) -> None:
    """Refuse a recovery unless every other manager that this one knows is known to be down, by node ID or address.

    One that does not answer may be cut off, and one that refuses connections may be starting, so neither is proof.
    """
    require_fenced(peers)
    known = set(down)
    found = {peer.address: peer for peer in peers}
    missing = []
    for node_id, address in facts.known_managers:
        if node_id == facts.node_id:
            continue
        if address not in found:  # this manager has that address, or moves to it
            continue
        if found[address].state != "other" and known.isdisjoint((node_id, address, host_of(address))):
            missing.append((node_id, found[address]))
    if missing:
        raise Refused(
            _ATTEMPTED,
            "not every other manager is known to be down, and a running manager would be taken over and lose writes: "
            + say.join("; ", (f"{node_id} at " + answers_of([peer]) for node_id, peer in missing)),
            "Stop docker.socket and docker.service there, or make sure that it is off or wiped, and name it in "
            "down_managers",
            managers=[node_id for node_id, dummy in missing],
        )


class Recover(ForceNewCluster):
    """One quorum recovery on this host. A failure also returns the facts gathered so far."""

    what = "recovery"
    copies_own_state = True

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self._key: bytes | None = None

    def prepare(self, *, fence: bool = True) -> bool:
        """Decide whether a recovery is needed and safe. Changes nothing.

        Without `fence`, other managers may still run, and run() must not follow.

        Returns: whether run() should follow; False when the swarm has a quorum.

        Raises:
            SwarmError: With the reason why it must not be recovered.
        """
        keys = node_keys.parse_unlock_keys(self.params["unlock_keys"])
        with self.steps.step("see whether the quorum is lost"):
            found = self._survey()
            lost = is_lost(found)
        with self.steps.step("check the state directory"):
            facts = read_state(self.state.path, live=True, with_raft=False)
            self._identity = _identity(facts)
            self.host.report(self._identity)
            if not lost:
                return False
            facts = self.open_state(keys, attempted=_ATTEMPTED)
        require_own_state(facts, node_id=found.local.node_id if found.local else "")
        self.plan_addresses(
            facts,
            move=self.params.get("move_address") or False,
            attempted=_ATTEMPTED,
            remedy=MOVE_ADDRESS + ", or give the host that address back",
        )
        self.require_replaceable()
        self.state.require_room()
        with self.steps.step("inspect the workloads"):
            self.plan_workloads(self.state.path, facts)
        if fence:
            with self.steps.step("fence the other managers"):
                peers = self.peers_of(facts)
                self.findings.peers = peers
                self.host.report(self.findings)
                require_down(facts, peers, down=self.params["down_managers"])
        return True

    def open_state(self, keys: t.Collection[bytes], *, attempted: str) -> StateFacts:
        """Decode this host's state directory with the unlock key that fits. Raises WrongKey."""
        node_key = node_keys.parse_node_key(kept_key.read_key_file(self.state.path / NODE_KEY))
        self._key = node_keys.fitting_key(node_key, with_recovered_key(self.host, keys), attempted=attempted)
        self.use_key(self._key)
        self.old_key = node_keys.unlock_key_text(self._key) if self._key else ""
        return read_state(self.state.path, unlock_key=self._key, live=True, decode=True)

    def _survey(self) -> Survey:
        """Determine the swarm's state, and retry while this manager's view is unreliable.

        It hangs, or sees a quorum whose members do not answer (docs/development/swarm_behaviour.md, Loss of the quorum).
        """

        def look() -> Survey:
            return survey(self.engine, timeout=self.params["settle_timeout"])

        found = look()
        return found if _is_certain(found) else watch(look, _is_certain, first=found, timeout=DECISIVE)

    def run(self) -> CompletedRecovery:
        """Force a new cluster on this manager. On failure, roll back and raise."""
        with self.steps.step("see that it has written what is committed"):
            watch(self._has_written, bool, first=False, timeout=DECISIVE, tolerate=(BadArchive,))
        swarm, replaced = self.replace_state()
        if swarm is None:
            return CompletedRecovery(**vars(self.result("quorum_returned", changed=True)))
        common = dataclasses.replace(
            self.result("recovered", changed=True), address=swarm.address, autolock=swarm.autolock
        )
        return CompletedRecovery(
            **vars(common), inventory=swarm.inventory, difference=swarm.difference, quarantine=replaced.quarantine
        )

    def result(self, outcome: RecoveryOutcome, *, changed: bool) -> RecoverResult:
        """Build the result of swarm_recover with this outcome. Call prepare() first."""
        identity = self._identity
        moved_from = None
        if self.relocation is not None and self.moves:
            moved_from = identity.address
            identity = dataclasses.replace(identity, address=host_of(self.relocation.address))
        return RecoverResult(
            **vars(identity),
            moved_from=moved_from,
            changed=changed,
            outcome=outcome,
            steps=steps_taken(self.steps),
            impact=self.findings.impact,
            staying=self.findings.staying,
            peers=self.findings.peers,
            dropped=self.findings.dropped,
        )

    def _has_written(self) -> bool:
        """Whether the commit index of this manager is on its disk. It is written when an election begins.

        A forced new cluster drops what is behind that (docs/development/raft_store.md, Commit index): the last acknowledged write
        before the loss, if the engine were killed now, or could only be stopped by force.
        """
        position = raft_store.position(self.state.path)
        return not position.uncommitted or position.term > wal.newest_entry(self.state.path)[0]

    def complete(self) -> StateFacts:
        """Copy the state of the stopped engine, and verify the copy."""
        self.state.copy_to(self.copy)
        facts = check_state(self.copy, unlock_key=self._key, decode=True)
        if facts.contents is None:
            raise BadArchive(_ATTEMPTED, "its state directory belongs to a worker")
        self.findings.dropped = [UncommittedChange(**change) for change in uncommitted_facts(facts.contents)]
        self.host.report(self.findings)
        self.plan_workloads(self.copy, facts)  # the commit index may have advanced
        return facts

    def is_untidy(self) -> bool:
        """Whether an interrupted run has left files, expelled nodes or changed settings behind."""
        has_leftovers = bool(self.state.leftovers() or expelled_nodes(self.engine))
        return has_leftovers or are_changed(self.engine) or settings_file.exists(self.state.path)

    def tidy(self) -> bool:
        """Remove an interrupted run's leftovers and undo its settings. Returns whether there were any."""
        removed = [*self.state.remove_leftovers(), *remove_expelled_nodes(self.engine)]
        # A label is newer than a file, so it is undone first.
        had_label = put_back(self.engine)
        had_file = settings_file.put_back(self.engine, self.state.path)
        return had_label or had_file or bool(removed)


def _identity(facts: StateFacts) -> ManagerIdentity:
    return ManagerIdentity(
        cluster_id=facts.cluster_id,
        node_id=facts.node_id,
        address=host_of(facts.address or ""),
        autolock=bool(facts.autolock),
        managers=[RaftMemberInfo(node_id, host_of(address)) for node_id, address in facts.known_managers],
    )


def _is_certain(found: Survey) -> bool:
    """Whether the state is settled and, if it shows a quorum, a majority of managers really answers."""
    if found.state in ("pending", "unsettled"):
        return False
    here = found.local
    health = found.health
    if found.state != "manager" or here is None or health is None:
        return True
    own = {node.seat for node in found.nodes if node.id == here.node_id}
    others = [node.manager.address for node in found.nodes if node.manager and node.seat not in own]
    try:
        peers = probe_all(others, cluster_id=here.cluster_id)
    except MissingLibrary:
        return True
    return 1 + sum(peer.state in ("alive", "unclear") for peer in peers) >= health.majority
