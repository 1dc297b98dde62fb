# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until an engine with a copied state directory leads its swarm alone, and check that it is the right swarm."""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ... import say
from ...address import host_of
from ...engine.client import Engine
from ...engine.model import Node, inventory_difference
from ...engine.quorum import managers_of
from ...engine.survey import DECISIVE
from ...errors import EngineError, Locked, NotAManager, QuorumLost, Refused, TimedOut, Unreachable, Unsettled
from ...file_names import NODE_KEY
from ...host.critical import Steps
from ...raft.store import RaftContents
from ...results.forced_cluster import Difference, TakenOver
from ...results.manifest import InventoryItem, SwarmObjects
from ...state import certificates, node_keys
from ...state.facts import StateFacts
from ...state.inventory import inventory_of_store
from ...wait import wait_for

#: What a manager may answer while its engine loads the state, or before it leads.
_TRANSIENT = (Unsettled, QuorumLost, Unreachable, NotAManager, Locked)

RawInventory = t.Mapping[str, t.Sequence[t.Mapping[str, t.Any]]]
Seen = t.TypeVar("Seen")


def other_managers(facts: StateFacts) -> list[str]:
    """Return the raft addresses of the other managers that a state directory lists."""
    return [address for node_id, address in facts.known_managers if node_id != facts.node_id]


def losses(before: RawInventory, now: RawInventory) -> tuple[list[str], dict[str, t.Any]]:
    """Describe the objects that a swarm has lost since an inventory, and also return the full difference.

    Additional objects are not a loss: they were created while the backup was made.
    """
    difference = inventory_difference(before, now)
    problems = []
    for kind, change in difference.items():
        for found, text in (("missing", "are missing"), ("older", "are older than they were")):
            if change[found]:
                names = (entry.get("name") or say.node(str(entry.get("hostname"))) for entry in change[found])
                problems.append(f"{len(change[found])} {kind} {text}: " + say.join(", ", names))
    return problems, difference


def _typed_difference(difference: t.Mapping[str, RawInventory]) -> Difference:
    typed: Difference = {}
    for kind, changes in difference.items():
        typed[kind] = {}
        for change, items in changes.items():
            typed[kind][change] = [InventoryItem.from_json(item) for item in items]
    return typed


@dataclasses.dataclass
class LoneManager:
    """An engine that should lead a swarm alone.

    Attributes:
        directory: Its state directory.
        addresses: The IP addresses that may be its raft address.
        wait_timeout: Seconds to wait until the engine has loaded the state, and again until it leads.
        key: The unlock key that opens a sealed copy. After take_over(), it is the swarm's current key.
        alive: Called before each look at the engine; raises when it cannot answer any more.
    """

    engine: Engine
    directory: Path
    addresses: t.Collection[str]
    wait_timeout: float
    steps: Steps
    key: bytes | None = dataclasses.field(default=None, repr=False)
    alive: t.Callable[[], None] = lambda: None

    def open_key(self, copy: Path, facts: StateFacts) -> None:
        """Decrypt the node key of the copy, because Docker cannot force a new cluster with an encrypted key."""
        if facts.sealed and self.key is not None:
            path = copy / NODE_KEY
            opened = node_keys.open_node_key(node_keys.parse_node_key(path.read_bytes()), self.key)
            path.chmod(0o600)
            path.write_bytes(opened)

    def _poll(
        self, attempted: str, look: t.Callable[[], Seen], *, timeout: float | None = None, remedy: str = ""
    ) -> Seen:
        """Poll the engine until the answer is truthy."""

        def probe() -> Seen:
            self.alive()
            return look()

        limit = self.wait_timeout if timeout is None else timeout
        return wait_for(probe, bool, attempted=attempted, timeout=limit, tolerate=_TRANSIENT, remedy=remedy)

    def wait_until_up(self) -> bool:
        """Wait until the engine answers after its start. Returns whether it is in no swarm, and so ready to force a new cluster."""
        state = self._poll("reach the engine after its start", lambda: self.engine.local_state().state)
        return state == "inactive"

    def wait_until_loaded(self, *, remedy: str = "") -> None:
        """Wait until the engine, which was just started, has loaded the state."""
        attempted = "confirm that the engine loaded the state"
        self._poll(attempted, lambda: self.engine.local_state().control_available, remedy=remedy)

    def wait_until_leading(self, node_id: str | None) -> None:
        """Wait until the engine is the leader and has registered its node.

        heal_down_node() handles a node that stays down.
        """

        def leads() -> bool:
            own_node = next((node for node in self.engine.nodes() if node.id == node_id), None)
            return (
                own_node is not None
                and own_node.state in ("ready", "down")
                and own_node.manager is not None
                and own_node.manager.leader
            )

        self._poll("confirm that this manager is the leader", leads)

    def members(self, *, timeout: float) -> list[Node]:
        """Return the managers of the swarm; empty if no leader appears within the timeout."""
        attempted = "check for an existing leader"
        try:
            return self._poll(attempted, lambda: managers_of(self.engine.nodes()), timeout=timeout)
        except TimedOut:
            return []

    def take_over(self, facts: StateFacts) -> TakenOver:
        """Force a new cluster, wait for the leader, and compare with what the state directory had before.

        The engine has loaded the state, or is in no swarm. Its raft store was decoded.

        Raises:
            SwarmError: The engine has not become the leader, or the swarm differs from the stored state.
        """
        with self.steps.step("force a new cluster"):
            if not self.leads_alone(facts):
                state = facts.docker_state
                addresses = {
                    "ListenAddr": state.get("ListenAddr") or "0.0.0.0:2377",
                    "AdvertiseAddr": state.get("AdvertiseAddr") or facts.address or "",
                    "DataPathAddr": state.get("DataPathAddr") or "",
                }
                counter = t.cast(RaftContents, facts.contents).cluster.force_rotate
                self.engine.force_new_cluster(addresses, autolock=bool(facts.autolock), force_rotate=counter)
        with self.steps.step("wait for the leader"):
            self.wait_until_leading(facts.node_id)
        with self.steps.step("compare"):
            return self._compare(facts)

    def leads_alone(self, facts: StateFacts) -> bool:
        """Whether the engine leads its swarm without a forced new cluster, as the only manager of a swarm does.

        Where it was autolocked, it has sealed its key again by then, and no engine can force a new cluster with a
        sealed key (docs/development/swarm_behaviour.md, Forced new cluster).

        Raises:
            Refused: Another manager is in its swarm, and there is a leader, so a quorum lives.
        """
        managers = self.members(timeout=0 if other_managers(facts) else DECISIVE)
        others = [node.name for node in managers if node.id != facts.node_id]
        if others:
            raise Refused(
                "force a new cluster on this manager",
                say.text("it has found a working quorum of its swarm, with {}", say.join(", ", others)),
                "Leave that swarm alone, and rejoin the broken manager",
            )
        return bool(managers)

    def _compare(self, facts: StateFacts) -> TakenOver:
        cluster = self.engine.cluster()
        inventory = self.engine.inventory()
        manager = next((node for node in self.engine.nodes() if node.id == facts.node_id), None)
        address = host_of(manager.manager.address) if manager and manager.manager else ""
        stored = t.cast(RaftContents, facts.contents)
        problems, difference = losses(inventory_of_store(stored), inventory)
        # A rotation keeps the old root CA until every node has followed, so only the counter shows that one has begun.
        counter = (self.engine.swarm()["Spec"].get("CAConfig") or {}).get("ForceRotate", 0)
        if counter != stored.cluster.force_rotate:
            problems.append("the engine has started a root CA rotation")
        for what, expected, seen in (
            ("cluster ID", facts.cluster_id, cluster.id),
            ("root CA digest", facts.root_ca_sha256, certificates.digest(cluster.root_ca.encode())),
            ("node ID", facts.node_id, manager.id if manager else None),
        ):
            if expected != seen:
                problems.append(f"the {what} is {seen}, and was {expected}")
        if address not in self.addresses:
            problems.append(f"its raft address is {address}, which is not an address of this host")
        if cluster.autolock != bool(facts.autolock):
            problems.append(f"autolock is {'on' if cluster.autolock else 'off'} afterwards")
        if facts.autolock:
            self._follow_rotation(stored)
            problems.extend(self.key_problems())
        if problems:
            raise EngineError("verify the recovered swarm", say.join("; ", problems), "", difference=difference)
        return TakenOver(
            cluster_id=cluster.id,
            node_id=facts.node_id or "",
            address=address,
            autolock=cluster.autolock,
            inventory=SwarmObjects.from_json(inventory),
            difference=_typed_difference(difference),
        )

    def _follow_rotation(self, stored: RaftContents) -> None:
        """Switch to the raft store's unlock key if the state was copied during a rotation.

        The key file and the store then have different keys, and the engine encrypts the key file with the store's.
        """
        others = set(stored.recent_unlock_keys) - {self.key}
        if others:
            current = node_keys.parse_unlock_keys([self.engine.unlock_key()])
            self.key = next((key for key in current if key in others), self.key)

    def key_problems(self) -> list[str]:
        """Wait until the engine has encrypted the node key again with the expected unlock key. Returns the problems that remain."""

        def problems() -> list[str]:
            node_key = node_keys.parse_node_key((self.directory / NODE_KEY).read_bytes())
            if not node_key.sealed:
                return ["the engine did not re-encrypt its key"]
            if self.key is not None and not node_keys.opens(node_key, self.key):
                return ["the unlock key does not open this manager any more"]
            return []

        try:
            return wait_for(problems, lambda found: not found, attempted="confirm that the key is sealed", timeout=15)
        except TimedOut:
            return problems()
