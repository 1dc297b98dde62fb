# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a node out of service, so that its host can be worked on, and put it back.

A node label records its previous role and availability. So a later run can resume an interrupted run, and no other node
is taken out of service meanwhile.
"""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from ... import say
from ...engine.model import Node, is_version
from ...engine.quorum import managers_of, stop_reasons
from ...engine.services.storage import Policy
from ...engine.survey import survey
from ...errors import EngineError, Refused, SwarmError, TimedOut
from ...host.critical import uninterrupted
from ...module import Host
from ...moment import moment, moment_text
from ...raft import wal
from ...results.interruption import Interruption
from ...workloads.impact import Event
from ...workloads.node_rules import (
    IN_MAINTENANCE,
    MAINTAINED,
    LastMaintenance,
    MaintenanceRecord,
    as_in_service,
    changed_spec,
    find_node,
    leads,
)
from ...workloads.other_runs import restore_in_progress
from ...workloads.overlaps import Ongoing, Operation, is_refused
from ...workloads.workload import read_workloads
from ..workloads.hold import NodeHolds, hold, release
from ..workloads.move_first import move_first
from ..workloads.outage import drained_from, wait_until_running
from .change import hand_over, wait_for_jobs, wait_until_drained
from .drain import DrainPlan, plan_drain, require_room
from .earlier_stop import wait_for_earlier_stop
from .role_wait import wait_for_role

# -- decisions -----------------------------------------------------------------------------------------------------


def _taking_out(node: Node) -> str:
    return say.text("take {} out of service", node.name)


def require_others_in_service(nodes: t.Iterable[Node], node: Node, together: t.Sequence[str]) -> None:
    """Refuse to take a node out of service while others are, except those with these IDs."""
    others = [other.name for other in nodes if IN_MAINTENANCE in other.labels and other.id not in (node.id, *together)]
    if others and is_refused(Operation.MAINTAIN, Ongoing.MAINTENANCE):
        raise Refused(
            _taking_out(node),
            say.text("{} is still in maintenance", say.join(", ", others)),
            "If no other run is active, run again to resume with that node",
            nodes=others,
        )


def require_quorum_without(nodes: t.Sequence[Node], node: Node, *, allow_outage: bool) -> None:
    """Refuse to take a manager out of service when the quorum would not hold without it.

    A swarm with one or two managers always loses its quorum, which the operator can allow.
    """
    reasons = list(stop_reasons(nodes, [node.id]))
    members = managers_of(nodes)
    is_outage_unavoidable = len(members) <= 2 and all(other.is_reachable for other in members if other != node)
    if reasons and not (is_outage_unavoidable and allow_outage):
        allow = say.capitalized(say.switch("allow_outage")) + " to accept that the swarm cannot be managed meanwhile"
        raise Refused(_taking_out(node), reasons[0].message, allow if is_outage_unavoidable else reasons[0].remedy)


# -- acting --------------------------------------------------------------------------------------------------------


class Maintenance:
    """Takes a node out of service, or puts it back, through the manager on this host.

    Attributes:
        node: The node as it was seen last.
        absence: Its settings before the maintenance; None when it is in service.
        interrupted: The outages of services, once it is back.
    """

    def __init__(self, host: Host) -> None:
        self.host = host
        self.engine = host.engine
        self.params = host.params
        self.timeout: float = self.params["wait_timeout"]
        found = survey(host.engine, settled=True)
        found.require_manager()
        node = find_node(found.nodes, self.params["node"])
        if node is None:
            raise Refused(
                f"maintain node {self.params['node']}", "the swarm has no such node", "Correct the name or the ID"
            )
        self.nodes = found.nodes
        self.node = node
        self.here = found.this_node
        self.absence = MaintenanceRecord.of(node.labels)
        self.interrupted: list[Interruption] = []

    @property
    def is_begun(self) -> bool:
        """Whether this run has taken the node out of service already."""
        return self.absence is not None and self.absence.run == self.params["run"] and self.node.availability == "drain"

    def begin(self) -> DrainPlan:
        """Take the node out of service: hand its leadership over, and drain it. Resumes an interrupted run.

        Returns: the plan of the drain.

        Raises:
            Refused: The quorum does not hold without it, a service has no other place, or another node is out of service.
            SwarmError: It failed, and the node is back in service.
        """
        node = self.node
        together = self.params["together"]
        self._require_may_leave(self.nodes)
        workloads = read_workloads(
            self.engine, Policy.from_options(self.params), here=self.here.id if self.here else ""
        )
        load = plan_drain(node, as_in_service(workloads), Event.MAINTAIN, avoid=together)
        load.impact.require_data_stays(_taking_out(node))
        if not self.params["allow_outage"]:
            require_room(load, allowed_by="allow_outage")
        has_others = node.manager is not None and len(managers_of(self.nodes)) > 1
        hands_over = has_others and leads(self.nodes, node, this_node_id=self.here.id if self.here else "")
        if self.host.check:
            return load
        before = self.absence or MaintenanceRecord(node.role, node.availability, moment_text(), "")
        self.absence = dataclasses.replace(before, run=self.params["run"])
        with uninterrupted():
            try:
                hold(self.engine, load.impact, timeout=self.timeout)
                paused = "pause" if node.availability == "active" else None  # no other task comes meanwhile
                self._change(availability=paused, labels={IN_MAINTENANCE: str(self.absence)})
                # Somebody else may have begun with another node at the same moment.
                wait_for_earlier_stop(self.engine, node.id)
                self._require_may_leave(self.engine.nodes())
                go_on = self.params["allow_outage"]
                wait_for_jobs(self.engine, load, timeout=self.timeout, go_on=go_on, allowed_by="allow_outage")
                if hands_over:
                    hand_over(self.engine, node, timeout=self.timeout)
                move_first(self.engine, load.leaving, load.first, timeout=self.timeout)
                self._change(availability="drain")
                wait_until_drained(self.engine, load, undo_to=None, timeout=self.timeout)
            except SwarmError as error:
                raise self._undo_after(error, self.absence) from error
        return load

    def _require_may_leave(self, nodes: t.Sequence[Node]) -> None:
        """Refuse to overlap with another run, or to lose the quorum. A restore waits for a node that is already out."""
        require_others_in_service(nodes, self.node, self.params["together"])
        if IN_MAINTENANCE not in self.node.labels:
            refusal = restore_in_progress(_taking_out(self.node), self.engine.services())
            if refusal:
                raise refusal
        require_quorum_without(nodes, self.node, allow_outage=self.params["allow_outage"])

    def end(self) -> bool:
        """Restore the node's role and availability, once its engine runs and has caught up with the raft log.

        Returns: whether it was out of service.

        Raises:
            Refused: Another run works on it.
            TimedOut: It has not come back.
            EngineError: Its engine has not the version that it should have.
        """
        absence = self.absence
        timeout = self.timeout
        if absence is None:
            return False
        attempted = say.text("put {} back into service", self.node.name)
        if absence.run != self.params["run"]:
            raise Refused(attempted, "another run has taken it over", "Let that run finish")
        found = survey(self.engine, timeout=timeout, settled=True, awaited=[self.node.id])
        found.require_manager()
        self.node = node = next((seen for seen in found.nodes if seen.id == self.node.id), self.node)
        if node.state != "ready" or (node.manager is not None and not node.manager.reachable):
            cause = f"it is {node.state}" if node.state != "ready" else "the other managers cannot reach it"
            raise TimedOut(
                attempted,
                f"{cause} after {timeout:g} s",
                "See journalctl -u docker on that host, fix the cause and run again",
                node_id=node.id,
            )
        wanted = self.params["engine_version"]
        if not is_version(node.engine_version, wanted):
            cause = f"its engine is {node.engine_version} and not {wanted}"
            raise EngineError(
                attempted,
                cause,
                "Check which dockerd its service starts (systemctl cat docker), and run again",
                node_id=node.id,
            )
        if self.host.check:
            return True
        self._change(role=absence.role, availability=absence.availability)
        try:
            self._resume_tasks(absence)
        except TimedOut:
            self._change(labels={IN_MAINTENANCE: None})
            raise
        labels: dict[str, t.Any] = {IN_MAINTENANCE: None}
        if self.params["work"]:
            seconds = moment(moment_text()) - moment(absence.since)
            labels[MAINTAINED] = str(LastMaintenance(moment_text(), max(0, int(seconds)), self.params["work"]))
        self._change(labels=labels)
        if absence.role != node.role:
            wait_for_role(self.engine, node, absence.role, timeout=timeout)
        elif node.manager is not None and self.here and self.here.id == node.id:
            self._wait_for_log()
        return True

    def _resume_tasks(self, absence: MaintenanceRecord) -> None:
        """Wait until the tasks that have waited for the node run again, and release their holds."""
        if absence.availability != "active":
            NodeHolds(self.engine, self.node.id).forget_note()
            return
        release(self.engine, self.node.id, timeout=self.timeout, grace=0)
        stopped = drained_from(self.engine.tasks(), self.node.id, absence.since)
        self.interrupted = wait_until_running(self.engine, stopped, timeout=self.timeout)

    def _change(self, **change: t.Any) -> None:
        self.engine.update_node(
            self.node.id, functools.partial(changed_spec, **change), attempted=say.text("change {}", self.node.name)
        )

    def _wait_for_log(self) -> None:
        """Wait until this manager has the raft log of the others. Until then, no other manager may stop."""
        newest = self.engine.touch_node(self.node.id)
        attempted = say.text("catch up with the raft log on {}", self.node.name)
        wal.wait_for_entry(self.host.state.path, newest, attempted=attempted, timeout=self.timeout)

    def _undo_after(self, error: SwarmError, absence: MaintenanceRecord) -> SwarmError:
        """Put the node back into service after a failure, and return the error with the outcome of that added."""

        def change(spec: dict[str, t.Any]) -> dict[str, t.Any]:
            if spec["Labels"].get(IN_MAINTENANCE) != str(absence):  # another run has taken over
                return spec
            return changed_spec(spec, availability=absence.availability, labels={IN_MAINTENANCE: None})

        try:
            self.engine.update_node(self.node.id, change, attempted=say.text("change {}", self.node.name))
        except SwarmError as second:
            outcome = say.text("; it is still out of service: {}", second.cause)
            remedy = "Run again to resume with that node"
        else:
            outcome = "; it is back in service"
            remedy = error.remedy
            try:
                if not any(node.id == self.node.id and IN_MAINTENANCE in node.labels for node in self.engine.nodes()):
                    release(self.engine, self.node.id, timeout=self.timeout, grace=0)
            except SwarmError as second:
                outcome += say.text(", but its tasks are still held: {}", second.cause)
        return type(error)(_taking_out(self.node), error.cause + outcome, remedy, **error.details)
