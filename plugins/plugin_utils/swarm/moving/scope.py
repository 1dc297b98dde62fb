# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which groups of tasks and data a request moves, after the unfinished move of an earlier run. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.model import is_job
from ....module_utils.engine.services.storage import LocalData, local_data
from ....module_utils.errors import Refused
from ....module_utils.workloads.data_location import Status
from ....module_utils.workloads.impact import impact_of_stop
from ....module_utils.workloads.move_record import FINISH_MOVE, Move
from ...framework.planning.options.move_data import MoveDataOptions
from ...framework.planning.swarm_workloads import SITE_PREFIX, unfinished_move
from ...stores.points.sources.swarm_data import ANONYMOUS, SwarmData
from .groups import MoveGroup, groups_on, require_movable, require_with_data, spreading_groups
from .layout import ATTEMPTED, ServiceSlot, TaskLayout
from .request import MoveRequest, node_named


class MoveScope:
    """The groups of tasks and data that a request moves.

    Raises Refused.

    Attributes:
        unfinished: The move that the swarm has recorded.
        layout: The swarm after that move.
        target: The ID of the node that the user has named, if any.
        sources: The IDs of the nodes that data leaves. None of them gets any, unless a spread decides that.
    """

    def __init__(
        self, swarm: SwarmData, request: MoveRequest, options: MoveDataOptions, rerun_jobs: t.Container[str]
    ) -> None:
        self.layout = TaskLayout(swarm, rerun_jobs)
        self.options = options
        self._request = request
        self.unfinished = unfinished_move(swarm.swarm.view)
        self.target = ""
        self.sources: list[str] = []
        self.groups: list[MoveGroup] = []
        if request.cancels or (self.unfinished and self.unfinished.returns):
            return
        self.target = "" if request.minimum_moves else node_named(swarm, options.target, "move_data_target")
        if self.target in request.nodes:
            raise Refused(ATTEMPTED, f"{options.target} is both source and target", "Name another move_data_target")
        if self.unfinished:
            self._require_requested(self.unfinished)
            self.layout.apply(self.unfinished)
        self.groups = self._groups()
        earlier = self.unfinished.sources if self.unfinished else []
        self.sources = sorted({*earlier, *request.nodes, *(group.source for group in self.groups)} - {self.target})
        for group in self.groups:
            require_movable(self.layout, group, bind_mounts=options.bind_mounts)
            impact_of_stop(swarm.workloads, group.services).require_no_loss(ATTEMPTED, prefix=SITE_PREFIX)

    def _require_requested(self, move: Move) -> None:
        request = self._request
        name = self.layout.name
        is_named = move.source in request.nodes or any(service.name in request.services for service in move.services)
        is_meant = is_named or request.finishes_any
        if not is_meant or self.target not in ("", move.target) or move.target in request.nodes:
            cause = say.text(
                t"the move of {move.names} from {name(move.source)} to {name(move.target)} has not finished"
            )
            raise Refused(ATTEMPTED, cause, FINISH_MOVE)

    def _groups(self) -> list[MoveGroup]:
        request = self._request
        layout = self.layout
        if request.minimum_moves:
            return spreading_groups(layout, request.services, request.minimum_moves)
        self._require_located()
        groups = []
        for node_id in sorted(layout.swarm.nodes.keys() - {self.target}, key=layout.name):
            has_arrived = self.unfinished and not self.target and node_id not in self.unfinished.sources
            if node_id in request.nodes:
                groups += groups_on(layout, node_id, layout.specs)
            elif request.only_from in ("", node_id) and not has_arrived:
                groups += groups_on(layout, node_id, request.services)
        return groups

    def _require_located(self) -> None:
        """Refuse if requested data cannot be located, so that it is not silently left behind."""
        request = self._request
        layout = self.layout
        for slot, task in layout.located.items():
            if slot.service in layout.moved:
                continue
            is_named = slot.service in request.services
            if is_named or task.home in request.nodes:
                require_with_data(layout, task)
            if not task.node and task.candidates and (is_named or set(task.candidates) & set(request.nodes)):
                cause = say.text(
                    t"{task.name} has no task, and data on {say.join(', ', map(layout.name, task.candidates))}"
                )
                raise Refused(ATTEMPTED, cause, "Start it on the current copy, or remove the others")

    def require_any_data(self) -> None:
        """Refuse the request if none of the named services has data that could move."""
        request = self._request
        if self.unfinished or request.nodes or request.minimum_moves or not request.services:
            return
        if not any(self._has_data(name) for name in request.services):
            remedy = "Move a service without data by a constraint. The data of a global service belongs to its node"
            raise Refused(f"move {', '.join(request.services)}", "no replicated task has local data on a node", remedy)

    def _has_data(self, name: str) -> bool:
        nodes = self.layout.nodes.get(name, {}).items()
        return any(
            key in self.layout.swarm.nodes and self.layout.data_of(ServiceSlot(name, number), key)
            for number, key in nodes
        )

    def queued_after(self, group: MoveGroup) -> list[str]:
        return sorted({name for later in self.groups[self.groups.index(group) + 1 :] for name in later.services})

    def left_out(self) -> list[str]:
        """Return the services that an interrupted run had queued to move next, and that this run does not move."""
        planned = {name for group in self.groups for name in group.services}
        queued = self.unfinished.queued if self.unfinished else []
        return [name for name in queued if name in self.layout.specs and name not in planned]

    def warnings(self) -> t.Iterator[str]:
        """Warn about data that stays behind, starts empty, or has an older copy."""
        if self.unfinished and self.unfinished.returns:
            return
        moving = {name for group in self.groups for name in group.services} | self.layout.moved
        for group in self.groups:
            yield from self._warnings_of(group)
        for name in () if self._request.minimum_moves else sorted(set(self._request.services) - moving):
            if local_data(
                self.layout.swarm.services[name].spec, self.layout.swarm.workloads.policy
            ) and not self._has_data(name):
                yield f"service {name} will not move: it is global, a job, or has no data on any node"
        moved = {(group.source, data.source) for group in self.groups for data in group.data}
        if self.unfinished:
            moved.update((self.unfinished.source, data.source) for data in self.unfinished.data)
        for item in self.layout.swarm.items:
            is_concerned = item.node.id in self._request.nodes or (
                item.node.id in self.sources and any(use.service in moving and not use.slots for use in item.uses)
            )
            is_data = not (item.is_expendable or item.is_network or item.obstacle == ANONYMOUS)
            if is_concerned and is_data and (item.node.id, item.data.source) not in moved:
                yield say.text(t"{item} will stay there, because no replicated task uses it")

    def _warnings_of(self, group: MoveGroup) -> t.Iterator[str]:
        layout = self.layout
        yield from impact_of_stop(layout.swarm.workloads, group.services).emptied_volumes()
        for task in (layout.located[slot] for slot in group.slots if slot in layout.located):
            if task.status is Status.LEFT:
                yield say.text(
                    t"{layout.name(task.home)} has an older copy of the data of {task.name}. The one in use will move"
                )

    def job_warnings(self) -> t.Iterator[str]:
        """Warn about services in a job mode that use the moved data.

        Every update runs a service of a job mode again, so a move cannot change its constraints.
        """
        layout = self.layout
        moved = [(group.source, group.data) for group in self.groups]
        move = self.unfinished
        if move and move.source in layout.swarm.facts and not (move.returns or self._request.cancels):
            moved.append((move.source, [LocalData(data.kind, data.source) for data in move.data]))
        for name, service in layout.swarm.services.items():
            if is_job(service.spec) and any(layout.uses(ServiceSlot(name, 0), source, data) for source, data in moved):
                yield f"job {name} mounts this data too. Pin it to the new node before its next run"
