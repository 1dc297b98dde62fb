# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change a node of a swarm from one of its managers, and wait until the change takes effect.

workloads/node_rules.py decides which changes are allowed.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import time
import typing as t
from pathlib import Path

from ... import say
from ...engine import releases
from ...engine.client import Engine
from ...engine.model import Node
from ...engine.services.storage import Policy
from ...engine.survey import survey, wait_until_settled
from ...errors import ELECTION_ERRORS, Refused, SwarmError, TimedOut, Unsettled
from ...module import Host
from ...results.node import NodeDrain, NodeProgress, NodeResult, NodeSummary
from ...state.directory import StateDir
from ...wait import wait_for, watch
from ...workloads import node_rules
from ...workloads.first_run import first_run_labels
from ...workloads.impact import Event, Impact, evicted_services, impact_of
from ...workloads.node_map import Match, NodeMap
from ...workloads.node_rules import SHORT_JOB
from ...workloads.workload import Workloads, read_workloads
from ..workloads.hold import NodeHolds, hold, release
from ..workloads.move_first import move_first
from . import drain
from .abandoned_joins import remove_abandoned_joins
from .constraints import carry_over
from .role_wait import wait_for_membership, wait_for_role

#: The options that modify an existing node.
CHANGES = ("role", "availability", "labels", "step_down")
#: Seconds after which a pending demotion is considered stuck.
_DEMOTION_TIMEOUT = 20
#: Seconds that the leader needs to process a role change.
_ROLE_CHANGE_DELAY = 3.0
#: Seconds for which a demoted leader must have been a ready worker before it is promoted again.
_SETTLED = 3.0


class NodeChange:
    """One change to a node, as specified by the options of swarm_node."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.engine = host.engine
        self.params = host.params
        self.timeout: float = host.params["wait_timeout"]
        given = [name for name in CHANGES if self.params[name]]
        if self.params["state"] == "absent" and given:
            cause = f"with state=absent, {', '.join(given)} cannot be used"
            raise Refused(f"change node {self.params['node']}", cause, "Remove these options, or set state to present")
        found = survey(host.engine)
        found.require_manager()
        self.nodes: t.Sequence[Node] = found.nodes
        self.this_node_id = found.local.node_id if found.local else ""

    def run(self) -> NodeResult:
        """Apply the requested change to the node, and return the result of swarm_node."""
        self._record(NodeProgress())
        return self._change(node_rules.find_node(self.nodes, self.params["node"]))

    def _record(self, progress: NodeProgress) -> None:
        self._progress = progress
        self.host.report(progress)

    def _record_drain(self, load: drain.DrainPlan) -> None:
        names = self._workloads.containers.get(load.node.id)
        drained = NodeDrain(**vars(load.summary()), containers=None if names is None else list(names))
        self._record(NodeProgress(drained=drained))

    def _result(self, changed: bool, before: NodeSummary | None, after: NodeSummary | None) -> NodeResult:
        return NodeResult(
            changed=changed,
            node=after,
            drained=self._progress.drained,
            constraints=self._progress.constraints,
            diff={"before": before or {}, "after": after or {}},
        )

    def _change(self, node: Node | None) -> NodeResult:
        if node is None:
            if self.params["state"] == "absent":
                return self._result(False, None, None)
            attempted = f"change node {self.params['node']}"
            raise Refused(attempted, "the swarm has no such node", "Correct the name or the ID")
        if self.params["state"] == "absent":
            return self._remove(node)
        if self.params["replaces"] is not None:
            return self._replace(node)
        return self._step_down(node) if self.params["step_down"] else self._update(node)

    def _remove(self, node: Node) -> NodeResult:
        force = self.params["force"]
        if not force:
            # A node that has left stays ready for some seconds. A working manager has not left.
            working = node.manager is not None and node.manager.reachable
            node = self._settled(node, "down", "ready" if working else "down")
        demote = node_rules.removal_needs_demotion(
            self.engine.nodes(), node, force=force, this_node_id=self.this_node_id
        )
        if not self.host.check:
            successor = NodeMap({}, self.nodes).of(node.id, Match.ADDRESS)
            if successor and successor.id != node.id:
                self._keep_first_runs(node, successor)
            remove_node(self.engine, node, demote=demote, force=force, timeout=self.timeout)
        return self._result(True, _summary(node, node_rules.spec_of(node)), None)

    def _keep_first_runs(self, former: Node, successor: Node) -> None:
        labels = first_run_labels(self._workloads, former.id, successor.id)
        if labels:
            change_node(self.engine, successor, labels=labels, timeout=self.timeout)

    def _update(self, node: Node) -> NodeResult:
        role = self.params["role"]
        change = {name: self.params[name] for name in ("role", "availability", "labels")}
        before = node_rules.spec_of(node)
        after = node_rules.changed_spec(before, **change)
        if before["Role"] != after["Role"]:
            if role == "manager":
                node = self._settled(node, "ready", "down")
                node_rules.require_promotable(node)
                _require_joinable(self.engine, self.nodes, node, attempted=say.text("promote {}", node.name))
            else:
                node_rules.require_demotable(self.nodes, node, this_node_id=self.this_node_id)
        if (before["Role"], before["Labels"]) != (after["Role"], after["Labels"]):
            changed_node = dataclasses.replace(node, role=after["Role"], labels=after["Labels"])
            self._eviction(changed_node, Event.DRAIN).require_data_stays("change the role or labels of " + node.name)
        load = self._load(node) if self.params["availability"] == "drain" else None
        begins = before["Availability"] != "drain"
        if load is not None and begins:
            self._require_drainable(load)
        changed = before != after
        if not self.host.check:
            if load is not None and begins:
                load = self._plan_after_jobs(load)
                move_first(self.engine, load.leaving, load.first, timeout=self.timeout)
                hold(self.engine, load.impact, timeout=self.timeout)
            avoided = load.leaving - {node.id} if load is not None and begins and load.movable else ()
            with self._paused(avoided):
                if changed:
                    change_node(self.engine, node, **change, timeout=self.timeout)
                elif role is not None and (node.manager is not None) != (role == "manager"):
                    # An earlier change of role that has not taken effect yet.
                    self._finish_change_of_role(node, role)
                if load is not None:
                    undo_to = before["Availability"] if begins else None
                    wait_until_drained(self.engine, load, undo_to=undo_to, timeout=self.timeout)
                    NodeHolds(self.engine, node.id).forget_note()
                    self._record_drain(load)
        return self._result(changed, _summary(node, before), _summary(node, after))

    @contextlib.contextmanager
    def _paused(self, node_ids: t.Container[str]) -> t.Iterator[None]:
        """Keep new tasks off the nodes that will be drained next, so that no task has to move twice."""
        with contextlib.ExitStack() as undo:
            for node in self.nodes:
                if node.id in node_ids and node.availability == "active":
                    undo.callback(change_node, self.engine, node, availability="active", timeout=self.timeout)
                    change_node(self.engine, node, availability="pause", timeout=self.timeout)
            yield

    def _require_drainable(self, load: drain.DrainPlan) -> None:
        load.impact.require_data_stays(say.text("drain {}", load.node.name))
        if not self.params["allow_stranded"]:
            drain.require_room(load)

    def _plan_after_jobs(self, load: drain.DrainPlan) -> drain.DrainPlan:
        """Wait for the jobs on the node, and plan the drain again: the node may have received new tasks meanwhile."""
        if not any(effect.is_job for effect in load.impact.effects):
            return load
        wait_for_jobs(self.engine, load, timeout=self.timeout, go_on=self.params["allow_stranded"])
        del self._workloads
        current = self._load(load.node)
        self._require_drainable(current)
        return current

    def _replace(self, node: Node) -> NodeResult:
        """Let a node replace former ones. Their settings are copied before they are removed, so that an interruption loses nothing."""
        node = self._settled(node, "ready")
        given, former = node_rules.succession(self.nodes, node, self.params["replaces"])
        before = node_rules.spec_of(node)
        after = node_rules.changed_spec(
            {**before, **given}, availability=self.params["availability"], labels=self.params["labels"]
        )
        former_ids = [*self.params["replaces"], *(entry.id for entry in former)]
        carried, constraints = carry_over(self.engine, node, former_ids, check=self.host.check, timeout=self.timeout)
        self._record(NodeProgress(constraints=constraints))
        if not self.host.check:
            if after != before:
                labels = {**after["Labels"], **(self.params["labels"] or {})}  # with those to remove
                change = {"availability": after["Availability"], "labels": labels}
                change_node(self.engine, node, **change, timeout=self.timeout)
            for entry in former:
                self._keep_first_runs(entry, node)
                remove_node(self.engine, entry, demote=False, force=True, timeout=self.timeout)
        abandoned = remove_abandoned_joins(self.engine, self.nodes, role=node.role, check=self.host.check)
        changed = bool(after != before or former or carried or abandoned)
        return self._result(changed, _summary(node, before), _summary(node, after))

    def _settled(self, node: Node, *wanted: str) -> Node:
        """Wait until a node is in one of these states, and return its last state, also after a timeout.

        After a change of leader even a ready node is unknown for some seconds (docs/development/swarm_behaviour.md, Change of
        leader), and a node that has left is ready for some 15 seconds more.
        """
        return watch(
            lambda: next((seen for seen in self.engine.nodes() if seen.id == node.id), node),
            lambda seen: seen.state in wanted,
            first=node,
            timeout=self.timeout,
            tolerate=ELECTION_ERRORS,
        )

    def _finish_change_of_role(self, node: Node, role: str) -> None:
        """Wait for an earlier role change. Repeat a demotion that the managers never complete.

        One that was demoted shortly before the quorum was lost may have joined the quorum again before it learned of it.
        The managers look at a member only when its role changes (moby/swarmkit manager/role_manager.go).
        """
        is_worker = role == "worker"
        try:
            wait_for_role(
                self.engine, node, role, timeout=min(_DEMOTION_TIMEOUT, self.timeout) if is_worker else self.timeout
            )
        except TimedOut:
            if not is_worker:
                raise
            node_rules.require_demotable(self.engine.nodes(), node, this_node_id=self.this_node_id)
            self.engine.set_role(node.id, "manager")
            time.sleep(_ROLE_CHANGE_DELAY)
            change_node(self.engine, node, role=role, timeout=self.timeout)

    @functools.cached_property
    def _workloads(self) -> Workloads:
        return read_workloads(self.engine, Policy.from_options(self.params), here=self.this_node_id)

    def _eviction(self, changed: Node, event: Event) -> Impact:
        """Return what happens to the tasks whose constraints a node no longer meets, such as `node.role==manager`."""
        return impact_of(self._workloads, [changed.id], event, service_ids=evicted_services(self._workloads, changed))

    def _hand_over(self, node: Node) -> None:
        """Hand the leadership over. The node is a worker for a moment, so tasks that need a manager are held."""
        impact = self._eviction(dataclasses.replace(node, role="worker"), Event.RESTART)
        impact.require_data_stays(say.text("make {} hand over its leadership", node.name))
        if self.host.check:
            return
        is_held_already = bool(NodeHolds(self.engine, node.id).records)  # by an operation that releases it later
        hold(self.engine, impact, timeout=self.timeout)
        try:
            hand_over(self.engine, node, timeout=self.timeout)
        finally:
            if impact.effects and not is_held_already:  # the tasks of a node that is down stay held
                release(self.engine, node.id, timeout=self.timeout, grace=0)

    def _load(self, node: Node) -> drain.DrainPlan:
        """Plan the drain of a node, and record the affected services for the result."""
        load = drain.plan_drain(node, self._workloads, Event.DRAIN, avoid=self.params["avoid"])
        self._record_drain(load)
        return load

    def _step_down(self, node: Node) -> NodeResult:
        leads = node_rules.leads(self.nodes, node, this_node_id=self.this_node_id)
        if leads:
            self._hand_over(node)
        summary = _summary(node, node_rules.spec_of(node))
        return self._result(
            leads, dataclasses.replace(summary, leader=leads), dataclasses.replace(summary, leader=False)
        )


def _summary(node: Node, spec: t.Mapping[str, t.Any]) -> NodeSummary:
    """Describe a node as it is with this API spec."""
    return NodeSummary(
        id=node.id,
        hostname=node.hostname,
        role=spec["Role"],
        availability=spec["Availability"],
        labels=dict(spec["Labels"]),
        state=node.state,
    )


def _require_joinable(engine: Engine, nodes: t.Iterable[Node], node: Node, *, attempted: str) -> None:
    """Refuse a promotion that a known engine bug would turn into an outage.

    It depends on the size of the raft snapshot, which a user who may not read the state directory does not see.
    """
    others = [other for other in nodes if other.id != node.id]
    size = StateDir(Path(engine.root_dir() or "") / "swarm").snapshot_size()
    releases.require_joinable(attempted, releases.Profile.of(others, snapshot_size=size))


def change_node(engine: Engine, node: Node, *, timeout: float, **change: t.Any) -> None:
    """Change a node's role, availability or labels in one write, and wait until a change of role takes effect.

    Raises:
        TimedOut: The spec is changed, but the node did not follow in time.
    """
    engine.update_node(node.id, functools.partial(node_rules.changed_spec, **change), attempted="change " + node.name)
    if change.get("role"):
        wait_for_role(engine, node, change["role"], timeout=timeout)


def wait_for_jobs(
    engine: Engine, load: drain.DrainPlan, *, timeout: float, go_on: bool, allowed_by: str = "allow_stranded"
) -> None:
    """Wait until the jobs on a node have ended, before anything else is stopped there.

    With `go_on` only short jobs are waited for. Else it raises TimedOut.
    """
    jobs = [effect.service for effect in load.impact.effects if effect.is_job]
    if load.jobs:
        jobs = watch(
            lambda: drain.running_jobs(load, engine.tasks()),
            lambda names: not names,
            first=jobs,
            timeout=min(timeout, SHORT_JOB) if go_on else timeout,
            tolerate=ELECTION_ERRORS,
        )
    if jobs and not go_on:
        cause = f"the job {', '.join(jobs)} is still running there after {timeout:g} s"
        remedy = say.text("Run again when it has ended, raise {}, ", say.option("wait_timeout"))
        remedy += say.text("or {} to continue without waiting", say.switch(allowed_by))
        raise TimedOut(say.text("drain {}", load.node.name), cause, remedy, node_id=load.node.id)


def wait_until_drained(engine: Engine, load: drain.DrainPlan, *, undo_to: str | None, timeout: float) -> None:
    """Wait until the tasks of a drained node have stopped, and run elsewhere if they can.

    When that does not happen, the node gets the availability `undo_to` back, if there is one. Tasks that have moved stay
    where they are.

    Raises:
        TimedOut: The cause says which tasks of which services are missing.
    """
    node = load.node

    def look() -> list[str]:
        tasks = engine.tasks()
        load.gaps.observe(tasks, time.monotonic())
        reasons = drain.undrained(load, tasks)
        if not reasons and NodeHolds(engine, node.id).revive(with_global=False):
            return ["tasks that their restart policy left stopped have not restarted yet"]
        return reasons

    reasons = watch(
        look,
        lambda reasons: not reasons,
        first=["the managers did not list its tasks"],
        timeout=timeout,
        tolerate=(SwarmError,),
    )
    if not reasons:
        return
    outcome = ""
    remedy = say.text("Run docker service ps for these services, or raise {}. ", say.option("wait_timeout"))
    remedy += "If only this node has a mounted path or an image, copy it to the others, or pin the service to this node"
    if undo_to is not None:
        outcome = f"; it was made {undo_to} again"
        try:
            change_node(engine, node, availability=undo_to, timeout=0)
        except SwarmError as error:
            outcome = say.text("; it is still drained, because making it {} again failed: {}", undo_to, error.cause)
            remedy = say.command("docker node update --availability {} {}", undo_to, node.id)
    cause = say.text("timed out after {:g} s: {}{}", timeout, say.join("; ", reasons), outcome)
    raise TimedOut(say.text("drain {}", node.name), cause, remedy, node_id=node.id, reasons=reasons)


def remove_node(engine: Engine, node: Node, *, demote: bool, force: bool, timeout: float) -> None:
    """Remove a node, after demoting it when it is a member of the raft cluster."""
    if demote:
        change_node(engine, node, role="worker", timeout=timeout)
    engine.remove_node(node.id, force=force)
    wait_for_membership(engine, node, ("absent",), timeout=timeout)


def hand_over(engine: Engine, node: Node, *, timeout: float) -> None:
    """Make the leader a follower, through the engine of another manager.

    Swarm has no command for it. Stopping the leader blocks the API of all managers for 10 to 20 s; demoting it blocks
    nobody, and it can be promoted again at once (docs/development/swarm_behaviour.md, Change of leader). When something fails in
    between it is promoted again before the error is raised. Each of the four waits may take so many seconds.

    Raises:
        Refused: The quorum would not hold without the node, or the node could not come back.
        Unsettled: The swarm did not settle before or afterwards, or the node did not follow.
    """
    nodes = wait_until_settled(engine, timeout=timeout)
    if not node_rules.leads(nodes, node, this_node_id=engine.local_state().node_id):
        return
    attempted = say.text("make {} hand over its leadership", node.name)
    _require_joinable(engine, nodes, node, attempted=attempted)
    try:
        engine.set_role(node.id, "worker")
        _wait_until_replaced(engine, node, timeout=timeout)
        engine.set_role(node.id, "manager")
        wait_for_role(engine, node, "manager", timeout=timeout)
    except SwarmError as error:
        outcome = "and it was promoted again"
        remedy = error.remedy
        try:
            wait_for(
                lambda: engine.set_role(node.id, "manager"),
                lambda dummy: True,
                attempted=say.text("promote {} again", node.name),
                timeout=timeout,
                tolerate=(SwarmError,),
            )
        except SwarmError as second:
            outcome = say.text("and it could not be promoted again: {}", second.cause)
            remedy = "Promote it as soon as the swarm has a leader: " + say.command("docker node promote {}", node.id)
        raise Unsettled(attempted, say.text("{}; {}", error.cause, outcome), remedy, node_id=node.id) from error
    wait_until_settled(engine, timeout=timeout)


def _wait_until_replaced(engine: Engine, node: Node, *, timeout: float) -> None:
    """Wait until another manager leads and the node has been a ready worker for a while.

    Right after its demotion it may still show the state it had as a manager. Promoted then, while it waits for its
    certificate as a worker, it took half a minute to become a manager again (seen in 3 of 4 such cases, engines 20.10
    and 28.5); promoted some seconds later, 0.7 s.
    """
    since: list[float] = []

    def look() -> str:
        nodes = engine.nodes()
        led = any(other.manager is not None and other.manager.leader for other in nodes if other.id != node.id)
        state = next((seen.state for seen in nodes if seen.id == node.id), "unknown")
        seen = f"{node_rules.membership(nodes, node.id)}, {state}, {'another leader' if led else 'no other leader'}"
        if seen != "worker, ready, another leader":
            since.clear()
            return seen
        since.append(time.monotonic())
        return "settled" if since[-1] - since[0] >= _SETTLED else seen

    wait_for(
        look,
        lambda seen: seen == "settled",
        attempted=say.text("elect a successor to {}", node.name),
        timeout=timeout,
        tolerate=(SwarmError,),
    )
