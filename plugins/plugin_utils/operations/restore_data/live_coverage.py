# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a restore into a running swarm with the request, and with what the services mount now. Pure."""

from __future__ import annotations

import collections
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ...framework.planning.plan import Play
from ...framework.planning.repetition import repetition
from ...stores.points.choice.copy_choice import matching_copies
from ...stores.points.choice.succession import Succession
from ...stores.points.choice.target import RestoreTarget
from ...stores.points.point.manifest import Flaw, Point
from ...stores.points.restore.live_restore import ATTEMPTED, LiveRestore
from ...stores.points.sources.settings import Selector
from ...stores.points.sources.swarm_data import SwarmData


def refuse_substitutes(point: Point, targets: t.Iterable[RestoreTarget], data_points: t.Iterable[str]) -> None:
    """Refuse to restore a copy that was made after its task had lost the original data, unless swarm_data_points names it."""
    chosen = matching_copies(Selector.parse(list(data_points), "swarm_data_points"), point)
    chosen_lineages = {copy.lineage for copy in chosen}
    for copy in (target.copy for target in targets):
        if copy.flaw is Flaw.SUBSTITUTE and copy.lineage not in chosen_lineages and any(use.slots for use in copy.uses):
            cause = t"this repository has {point.describe(copy)} only from after its task had lost the original data"
            remedy = (
                t"If a secondary repository has an older recovery point, add {say.options({'swarm_data_use_copy': 'NAME'})}. "
                t"To take this copy anyway, add {say.options({'swarm_recovery_point': copy.point or point.id})}"
            )
            raise Refused(ATTEMPTED, cause, remedy)


def refuse_missed_tasks(swarm: SwarmData, point: Point, live: LiveRestore, succession: Succession, play: Play) -> None:
    """Refuse to restore data where no task uses it, while a task that gets no copy mounts that name on another node.

    The name does not prove that the copy belongs to that task, so the user chooses the node.
    """
    missed: dict[tuple[str, str, str], list[RestoreTarget]] = collections.defaultdict(list)
    for target in live.unused_targets():
        if target.copy.node_id in succession.given:
            continue
        service, host = next(_tasks_without(target, swarm, point, live), ("", ""))
        if host:
            missed[succession.name_of(target.copy.node_id), service, host].append(target)
    if not missed:
        return
    (node, service, host), targets = next(iter(missed.items()))
    names = ",".join(target.copy.selector for target in targets)
    cause = f"{names} would be restored on {targets[0].host}, where no task uses it, but {service} mounts that name on {host}"
    # The map applies to all selected data of a node, so the command selects nothing else.
    variables = {
        "restore_data": [target.copy.selector for target in targets],
        "restore_data_nodes": {**succession.given_map(), node: host},
    }
    withdrawn = ["restore_data_confirmed"] if play.options.get("confirmed") else []
    remedy = (
        t"If it does not belong to {service}, add {succession.option_with({targets[0].copy.node_id: targets[0].host})}. "
        t"To REPLACE the data of {service} with it, {repetition(play, variables, withdrawn)}"
    )
    raise Refused(ATTEMPTED, cause, remedy)


def _tasks_without(
    target: RestoreTarget, swarm: SwarmData, point: Point, live: LiveRestore
) -> t.Iterator[tuple[str, str]]:
    """Yield each service that may own a copy and has no other copy, with a host on which it mounts data of that name."""
    others = (copy for copy in point.copies if copy.data == target.copy.data and copy is not target.copy)
    with_own_copy = {use.service for copy in others for use in copy.uses if use.slots}
    owners = swarm.services.keys() & {use.service for use in target.copy.uses}
    for name in sorted((owners or swarm.services.keys()) - with_own_copy):
        if not swarm.services[name].facts.may_change_nodes:
            yield from ((name, host) for host, data in live.unrestored[name] if data == target.data)


def coverage_lines(swarm: SwarmData, live: LiveRestore, selectors: t.Sequence[Selector]) -> t.Iterator[str]:
    """Warn of requested data that is not restored, of other services that are rolled back too, and of removed services."""
    named = set()
    for name, service in swarm.services.items():
        if any(selector.selects_service(service.names) for selector in selectors):
            named.add(name)
            if places := ", ".join(f"{data} on {host}" for host, data in live.unrestored[name]):
                yield say.warning(f"this data of service {name} is NOT restored: {places}")
    for copy in (target.copy for target in live.targets):
        writers = swarm.services.keys() & {use.service for use in copy.uses if not use.read_only}
        if writers and writers.isdisjoint(named) and not any(selector.names_data(copy.data) for selector in selectors):
            yield say.warning(
                f"{copy.data} is also rolled back for {', '.join(sorted(writers))}, which writes to it and was not "
                "requested. To restore less, name single volumes or paths instead of the service"
            )
    removed = {use.service for target in live.targets for use in target.copy.uses} - swarm.services.keys()
    if names := ",".join(f"service/{name}" for name in sorted(removed)):
        command = say.playbook("bring_back", {"bring_back": names})
        yield say.text(t"To recreate the removed services that used this data, run after the restore: {command}")
