# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which nodes of one swarm are maintained, and in which order."""

from pathlib import Path

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.workloads.impact import Event, impact_of
from ....module_utils.workloads.node_rules import MAINTAINED, LastMaintenance, MaintenanceRecord, as_in_service
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.host_info import SILENT_STATES, HostInfo, describe_state
from ...framework.planning.lines import Row, detail, with_brief
from ...framework.planning.plan import Play
from ...framework.planning.swarm_workloads import shared_volumes, workloads_of
from ...framework.settings.listed_workers import is_listed_worker
from ...swarm.health.result import SwarmHealth, hosts_in
from ...swarm.nodes.engine_changes import EngineChange, after_upgrade, engine_warnings
from ...swarm.nodes.wording import short_name
from . import checks
from .model import NEW_TURNS, TURNS, MaintainPlan, MaintenanceStep
from .options import MaintainOptions
from .rounds import split_into_rounds, workers_per_round
from .upgrades import upgrade_of
from .work import describe_work, has_tasks_or_reboot, needs_tasks_or_reboot, plan_reboot

#: The nodes that need maintenance, by turn.
DueNodes = dict[str, list[Node]]


class SwarmScheduler:
    """Adds the nodes of one swarm to a plan, or the reasons for skipping them."""

    def __init__(self, play: Play, swarm: SwarmHealth, plan: MaintainPlan) -> None:
        self._play = play.for_hosts(hosts_in(swarm))
        self._lacks_confirmation = play.lacks_confirmation(hosts_in(swarm))
        self._swarm = swarm
        self._plan = plan
        self._options = self._play.options_for(MaintainOptions)
        self._members = {member.node_id: member for member in swarm.members}
        self._hosts = {node_id: member.host for node_id, member in self._members.items() if member.host}
        self._managers = [
            member.host for member in swarm.members if member.host and member.state == "manager" and member.reachable
        ]
        self._nodes = sorted(swarm.nodes, key=self._inventory_position)
        self._in_maintenance = [node for node in self._nodes if MaintenanceRecord.of(node.labels)]
        self._upgrades = {
            node.id: upgrade_of(node, self._package_info(node), self._options_of(node)) for node in self._nodes
        }

    def schedule(self) -> None:
        problem = self._swarm_problem()
        if problem:
            self._skip_swarm(problem)
            return
        due = self._select_due_nodes()
        if self._lacks_confirmation and any(due.values()):
            self._skip_swarm("maintain_confirmed is not true for it")
            return
        self._plan.managers += self._managers
        postponed = _postpone(due, self._options.pause_after)
        allow_outage = self._options.allow_outage
        if problem := checks.quorum_problem(self._nodes, due["begun"], allow_outage=allow_outage):
            self._skip_swarm(problem)
            return
        workloads = self._workloads().after_release([node.id for node in due["begun"]])
        new_nodes = [node for turn in NEW_TURNS for node in due[turn]]
        problem = checks.quorum_problem(self._nodes, new_nodes, allow_outage=allow_outage)
        problem = problem or checks.workload_problem(workloads, new_nodes, allow_outage=allow_outage)
        if problem:
            self._skip_swarm(problem)
            if not due["begun"]:
                return
            due = {"begun": due["begun"]}
            postponed = []
        effects = [line for turn in due for line in self._schedule_turn(turn, due, workloads)]
        scheduled = [node for nodes in due.values() for node in nodes]
        self._plan.postponed += [self._hosts[node.id] for node in postponed]
        self._plan.lines += [self._order(scheduled, postponed), *effects]
        self._plan.lines += checks.workload_advice(workloads, scheduled, allow_outage=allow_outage)
        self._plan.lines += map(say.warning, self._engine_warnings(scheduled))

    def _inventory_position(self, node: Node) -> int:
        host = self._hosts.get(node.id)
        hosts = self._play.hosts
        return hosts.index(host) if host in hosts else len(hosts)

    def _options_of(self, node: Node) -> MaintainOptions:
        """Return the options of a node's own host, which decide on its work."""
        host = self._hosts.get(node.id)
        return self._play.for_host(host).options_for(MaintainOptions) if host else self._options

    def _package_info(self, node: Node) -> HostInfo | None:
        return self._play.host_infos("packages").get(self._hosts.get(node.id, ""))

    def _swarm_problem(self) -> str:
        play = self._play
        swarm = self._swarm
        unhealthy = checks.health_problem(swarm, has_escrow=play.has_escrow, allow_outage=self._options.allow_outage)
        return (
            unhealthy
            or self._keyless_problem()
            or checks.upgrade_problem(swarm, self._upgrades.values(), play.shared.swarm_accepted_findings)
        )

    def _keyless_problem(self) -> str:
        """Return why a manager would stay locked after its restart."""
        site = self._play.shared
        for node in self._swarm.nodes if self._swarm.autolock else ():
            host = self._hosts.get(node.id, "")
            if node.manager and is_listed_worker(
                self._play.groups, site.swarm_managers_group, site.swarm_workers_group, host
            ):
                return f"the manager {host} is in the workers' group, and so gets no unlock key. Move it to the managers' group"
        return ""

    def _skip_swarm(self, problem: str) -> None:
        self._plan.left_out.append(say.text(t"{say.swarm(self._swarm.cluster_id)} is skipped: {problem}"))

    def _select_due_nodes(self) -> DueNodes:
        """Select the nodes that need maintenance.

        A node that an earlier run left in maintenance is due even if it cannot be upgraded.
        """
        due: DueNodes = {turn: [] for turn in TURNS}
        finished = {}
        for node in self._nodes:
            host = self._hosts.get(node.id)
            upgrade = self._upgrades[node.id]
            if host is None:
                reason = " is skipped: it is not a host of this run"
                self._plan.lines.append(with_brief(node.name + reason, short_name(node, self._nodes) + reason))
                continue
            if node not in self._in_maintenance and not describe_work(self._options_of(node)):
                self._plan.lines.append(say.warning(f"{host} is skipped: its variables request no work"))
                continue
            state = self._members[node.id].state or "failed"
            is_silent = state in SILENT_STATES
            problem = describe_state(state) if is_silent else upgrade.problem
            if problem:
                self._plan.left_out.append(say.text(t"{host} is skipped: {problem}"))
            if node in self._in_maintenance and not is_silent:
                due["begun"].append(node)
            elif not problem and (
                upgrade.summary or needs_tasks_or_reboot(node, self._options_of(node), self._play.now)
            ):
                due[_turn_of(node)].append(node)
            elif not problem and has_tasks_or_reboot(self._options_of(node)):
                finished[host] = node.id
        if finished:
            forget = say.command(
                t"echo {say.words(finished.values())} | xargs -n1 docker node update --label-rm {MAINTAINED}"
            )
            done = f"{', '.join(finished)} had the same work in the last six days"
            self._plan.lines.append(say.text(t"{done}. To make it due again, run on a manager: {forget}"))
        return due

    def _workloads(self) -> Workloads:
        infos = self._play.host_infos("health_info")
        manager_view = infos.get(self._swarm.host or "", HostInfo())
        own_views = [infos[host] for host in self._hosts.values() if host in infos]
        return as_in_service(workloads_of(self._play, manager_view, own_views))

    def _schedule_turn(self, turn: str, due: DueNodes, workloads: Workloads) -> list[str]:
        """Add the nodes of one turn to the plan, and return the lines about them."""
        lines = []
        still_out = [node for node in self._in_maintenance if turn == "begun" or node not in due["begun"]]
        size = workers_per_round(self._options.workers_at_a_time, self._nodes) if turn == "workers" else 1
        zones = {node.id: self._members[node.id].zone for node in due[turn]}
        for number, nodes in enumerate(split_into_rounds(due[turn], size, zones, workloads), 1):
            lines += impact_of(workloads, [node.id for node in nodes], Event.MAINTAIN).lines()
            for node in nodes:
                host = self._hosts[node.id]
                lines += map(detail, self._describe_node(node))
                self._plan.turns[turn][host] = list(range(1, number + 1))
                for attendee in (host, *self._managers):
                    self._plan.attends[turn][attendee] = list(range(1, number + 1))
                self._plan.nodes[host] = self._node_step(node, number, [*still_out, *nodes], workloads)
        return lines

    def _node_step(self, node: Node, round_number: int, together: list[Node], workloads: Workloads) -> MaintenanceStep:
        host = self._hosts[node.id]
        upgrade = self._upgrades[node.id]
        api_host = next((manager for manager in self._managers if manager != host), host)
        return MaintenanceStep(
            id=node.id,
            cluster_id=self._swarm.cluster_id,
            is_manager=node.manager is not None,
            stays_drained=(MaintenanceRecord.of(node.labels) or node).availability == "drain",
            locks=bool(self._swarm.autolock and node.manager),
            round=round_number,
            together=[other.id for other in together],
            through=api_host,
            back_through=host if node.manager else api_host,
            witnesses=self._managers,
            shared=shared_volumes(workloads, node.id),
            before=node.engine_version,
            engine=upgrade.engine,
            packages=list(upgrade.packages),
            engine_packages=list(upgrade.engine_packages),
            fetch=list(upgrade.fetch),
            reboot=plan_reboot(self._package_info(node), self._options_of(node)),
            work=describe_work(self._options_of(node)),
        )

    def _describe_node(self, node: Node) -> list[str]:
        upgrade = self._upgrades[node.id]
        last = LastMaintenance.of(node.labels)
        details = [upgrade.summary] if upgrade.summary else []
        if record := MaintenanceRecord.of(node.labels):
            details.append(f"in maintenance since {record.since}; will take over from that run, which must have ended")
        if last:
            details.append(f"its last maintenance took {last.seconds} s")
        return [f"{self._hosts[node.id]}: {'; '.join(details)}"] if details else []

    def _order(self, scheduled: list[Node], postponed: list[Node]) -> str:
        """Return the line with the order of the nodes. Its brief form is a table of their work."""
        cluster_id = self._swarm.cluster_id
        nodes = {self._hosts[node.id]: node for node in scheduled}
        later = [self._hosts[node.id] for node in postponed]
        line = say.text(t"{say.swarm_label(cluster_id)}{', '.join(nodes) or 'no node is due'}")
        if later:
            line += f"; in the next run {', '.join(later)}"
        if not nodes:
            return detail(line)
        rows = [self._row(host, nodes[host]) for host in self._plan.nodes if host in nodes]
        rows += [{"HOST": host, "PLAN": "waits for the next run"} for host in later]
        return with_brief(line, t"{say.capitalized(say.swarm(cluster_id))} will be maintained in this order:", *rows)

    def _row(self, host: str, node: Node) -> Row:
        step = self._plan.nodes[host]
        upgrade = self._upgrades[node.id]
        work = ["resume an earlier run, which must have ended"] if node in self._in_maintenance else []
        work += [upgrade.changes] if upgrade.changes else []
        if tasks := self._options_of(node).tasks:
            work.append(f"run {Path(tasks).name}")
        work += {"yes": ["reboot"], "ask": ["reboot if needed"], "no": []}[step.reboot]
        away = set(step.together) - {node.id, *(begun.id for begun in self._in_maintenance)}
        if others := sorted(self._hosts[node_id] for node_id in away):
            work.append(f"together with {', '.join(others)}")
        if last := LastMaintenance.of(node.labels):
            work.append(f"took {last.seconds} s last time")
        return {"HOST": host, "PLAN": "; ".join(work)}

    def _engine_warnings(self, scheduled: list[Node]) -> list[str]:
        facts = {}
        for node in self._nodes:
            if info := self._package_info(node):
                facts[node.id] = info.facts
        uses = next((own.engine_uses for own in facts.values() if own.engine_uses is not None), None)
        changes = []
        for node in scheduled:
            version = self._upgrades[node.id].engine
            if version and (old := facts[node.id].engine_setup):
                new = after_upgrade(old, version)
                changes.append(EngineChange(self._hosts[node.id], node.id, old, new, is_upgrade=True))
        return engine_warnings(changes, uses)


def _turn_of(node: Node) -> str:
    if not node.manager:
        return "workers"
    return "leader" if node.manager.leader else "followers"


def _postpone(due: DueNodes, limit: int) -> list[Node]:
    """Remove the due nodes beyond `limit` from `due`, and return them; 0 is no limit. Unfinished nodes of an earlier run do not count."""
    if not limit:
        return []
    postponed = []
    for turn in NEW_TURNS:
        postponed += due[turn][limit:]
        due[turn] = due[turn][:limit]
        limit -= len(due[turn])
    return postponed
