# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which change of a node is needed, and which is refused, by raising Refused. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from .. import say
from ..encoding import Json
from ..engine.model import Node, find_nodes
from ..engine.quorum import Reason, majority, managers_of, reachable_without
from ..errors import Refused
from .node_map import Machine, former_nodes
from .workload import Workloads

#: Label of a node in maintenance, see MaintenanceRecord.
IN_MAINTENANCE = "quorate.swarm.maintenance"
#: Label of a node that has been maintained, see LastMaintenance.
MAINTAINED = "quorate.swarm.maintained"
#: Seconds for which a running job is waited for even if the user has allowed interrupting it.
SHORT_JOB = 15


@dataclasses.dataclass(frozen=True)
class MaintenanceRecord:
    """The previous settings of a node in maintenance, the start time, and the run that owns it."""

    role: str
    availability: str
    since: str
    run: str

    @classmethod
    def of(cls, labels: t.Mapping[str, str]) -> MaintenanceRecord | None:
        """Parse a node's maintenance label; None if the node is in service."""
        words = labels.get(IN_MAINTENANCE, "").split(" ", 3)
        return cls(*words) if len(words) == 4 else None

    def __str__(self) -> str:
        return f"{self.role} {self.availability} {self.since} {self.run}"


@dataclasses.dataclass(frozen=True)
class LastMaintenance:
    """The last maintenance of a node: when it ended, how many seconds it took, and what was done."""

    ended: str
    seconds: int
    work: str

    @classmethod
    def of(cls, labels: t.Mapping[str, str]) -> LastMaintenance | None:
        """Parse a node's label of its last maintenance; None if the node has never been maintained."""
        ended, dummy, rest = labels.get(MAINTAINED, "").partition(" ")
        seconds, dummy, work = rest.partition(" ")
        return cls(ended, int(seconds), work) if seconds.isdigit() else None

    def __str__(self) -> str:
        return f"{self.ended} {self.seconds} {self.work}"


def find_node(nodes: t.Sequence[Node], wanted: str) -> Node | None:
    """Return the node with this ID, or the only one with this host name; None when there is none.

    Several nodes have the name of a host that left and joined again. That is refused.
    """
    found = find_nodes(nodes, wanted)
    if len(found) > 1:
        shown = ", ".join(f"{node.id} ({node.role}, {node.state})" for node in found)
        cause = f"{len(found)} nodes have this host name: {shown}"
        raise Refused(f"find node {wanted}", cause, "Name the node by its ID")
    return found[0] if found else None


def membership(nodes: t.Iterable[Node], node_id: str) -> str:
    """Classify a node's Raft membership.

    Returns:
        `leader`, `follower` or `unreachable` for a member of the raft cluster; `outside` for a manager by role that
        is no member, because it has not joined yet, or because a forced new cluster dropped it
        (docs/development/swarm_behaviour.md, Forced new cluster); `worker`; `absent` when the swarm has no such node.
    """
    node = next((node for node in nodes if node.id == node_id), None)
    if node is None:
        return "absent"
    if node.manager is None:
        return "outside" if node.role == "manager" else "worker"
    if not node.manager.reachable:
        return "unreachable"
    return "leader" if node.manager.leader else "follower"


def demotion_reasons(nodes: t.Iterable[Node], node: Node) -> list[Reason]:
    """Return why a manager may not be demoted: a majority of the remaining managers must be reachable.

    Swarm's own guard has the same aim, but gives no numbers (docs/development/swarm_behaviour.md, Members).
    """
    if node.manager is None:
        return []
    staying = [other for other in managers_of(nodes) if other.id != node.id]
    if not staying:
        return [Reason("last_manager", say.text("{} is the last manager", node.name), "Promote another node first")]
    # Until an entry is down, it may be the one that votes at a shared raft address.
    reachable = len(reachable_without(staying, [] if node.state == "down" else [node]))
    needed = majority(len(staying))
    if reachable >= needed:
        return []
    message = say.text(
        "without {}, {} of {} managers are reachable, {} are needed", node.name, reachable, len(staying), needed
    )
    remedy = "Bring unreachable managers back first, or demote those that are permanently lost"
    return [Reason("demotion_loses_quorum", message, remedy)]


def require_demotable(nodes: t.Sequence[Node], node: Node, *, this_node_id: str) -> None:
    """Refuse to demote a node when the quorum would not hold, when this run uses its engine, or when Swarm cannot.

    A manager by role that is no member of the raft cluster cannot be demoted (moby/swarmkit manager/controlapi/node.go:
    "can't find manager in raft memberlist").
    """
    attempted = say.text("demote {}", node.name)
    if node.id == this_node_id:
        raise Refused(
            attempted,
            "the module runs on this manager, which could neither verify nor undo its own demotion",
            "Run this on another manager",
        )
    if node.role == "manager" and node.manager is None:
        raise Refused(
            attempted,
            "it has the manager role but is not a Raft member, so it cannot be demoted; it has not joined yet, or "
            "force-new-cluster dropped it",
            "Wait until it is a reachable manager, or remove it (state absent) and let its host join again",
        )
    for reason in demotion_reasons(nodes, node):
        raise Refused(attempted, reason.message, reason.remedy, code=reason.code)


def leads(nodes: t.Sequence[Node], node: Node, *, this_node_id: str) -> bool:
    """Whether a manager is the leader. Refuses a leader that cannot be demoted temporarily."""
    seen = membership(nodes, node.id)
    if seen in ("absent", "outside", "worker"):
        attempted = say.text("make {} hand over its leadership", node.name)
        raise Refused(attempted, "it is not a manager of this swarm", "Name a manager")
    if seen == "leader":
        require_demotable(nodes, node, this_node_id=this_node_id)
    return seen == "leader"


def changed_spec(
    spec: Json,
    *,
    role: str | None = None,
    availability: str | None = None,
    labels: t.Mapping[str, t.Any] | None = None,
) -> dict[str, t.Any]:
    """Return a node's API spec with these changes: None changes nothing, labels are merged, and a label of None is removed."""
    changed = dict(spec)
    if role is not None:
        changed["Role"] = role
    if availability is not None:
        changed["Availability"] = availability
    if labels is not None:
        merged = {**(spec.get("Labels") or {}), **labels}
        # what YAML reads as true is written as "true"
        texts = {name: str(text).lower() if isinstance(text, bool) else text for name, text in merged.items()}
        changed["Labels"] = {name: str(text) for name, text in texts.items() if text is not None}
    return changed


def spec_of(node: Node) -> dict[str, t.Any]:
    """Return the API spec of a node, as far as an operator sets it."""
    return {"Role": node.role, "Availability": node.availability, "Labels": dict(node.labels)}


def require_promotable(node: Node) -> None:
    """Refuse to promote a node that could not become a manager now."""
    if node.state != "ready":
        remedy = "Start its engine, and check that it can reach the managers"
        raise Refused(say.text("promote {}", node.name), f"it is {node.state}, not ready", remedy)


def removal_needs_demotion(nodes: t.Sequence[Node], node: Node, *, force: bool, this_node_id: str) -> bool:
    """Decide whether a node must be demoted before it is removed, or refuse the removal.

    A member of the raft cluster cannot be removed. A manager by role that is no member, as a forced new
    cluster leaves it, can.
    """
    if node.manager is not None:
        require_demotable(nodes, node, this_node_id=this_node_id)
    if node.state != "down" and not force:
        raise Refused(
            say.text("remove {}", node.name),
            f"it is {node.state}, not down; if removed now, it would keep running tasks as if it were still a member",
            "Make it leave first (swarm_member with state absent, after a demotion), or set force",
        )
    return node.manager is not None


def succession(nodes: t.Sequence[Node], node: Node, replaces: t.Sequence[str]) -> tuple[dict[str, t.Any], list[Node]]:
    """Return the availability and labels that a node inherits, and its host's former nodes. Refuses a former node that is a Raft member.

    Those are named by `replaces`, the one whose labels count first. Nodes that are down, out of the quorum, and of the
    same host name and address are former ones too: a run that was interrupted has left them.

    Returns: the availability and the labels for its API spec, empty when it has some of its own or there are none to
        give; and its former nodes.
    """

    def rank(other: Node) -> tuple[int, bool, int]:
        """Sort the named nodes first, then managers, then those that were changed last."""
        place = replaces.index(other.id) if other.id in replaces else len(replaces)
        return (place, other.role != "manager", -other.version)

    former = sorted(former_nodes(Machine.of(node, replaces), nodes), key=rank)
    for other in former:
        if other.manager is not None:
            attempted = say.text("let {} take the place of {}", node.name, other.id)
            remedy = "Demote it first, if the quorum holds without it"
            raise Refused(attempted, "the former node is a member of the quorum", remedy)
    source = next((other for other in former if not is_unconfigured(other) and not _is_waiting(other)), None)
    if former and replaces and _is_waiting(node):
        source = source or former[-1]
    elif is_unconfigured(node):
        source = source or next(filter(_is_waiting, former), None)
    else:
        source = None
    if source is None:
        return {}, former
    return {"Availability": source.availability, "Labels": dict(source.labels)}, former


def is_unconfigured(node: Node) -> bool:
    """Whether a node has no labels and the default availability."""
    return not node.labels and node.availability == "active"


def _is_waiting(node: Node) -> bool:
    """Whether a node is still paused from its join, which keeps tasks off it until it has replaced its former node."""
    return not node.labels and node.availability == "pause"


def as_in_service(workloads: Workloads) -> Workloads:
    """Return the workloads with the availability that nodes in maintenance will have again."""
    places = []
    for place in workloads.places:
        absence = MaintenanceRecord.of(place.node.labels)
        node = dataclasses.replace(place.node, availability=absence.availability) if absence else place.node
        places.append(place.with_node(node))
    return dataclasses.replace(workloads, places=places)
