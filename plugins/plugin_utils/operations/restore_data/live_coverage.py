# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a restore into a running swarm with the request, and with what the services mount now. Pure."""

import collections
import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Node
from ....module_utils.errors import Refused
from ....module_utils.parsing.object_names import names_of
from ...framework.planning.plan import Play
from ...framework.planning.repetition import repetition
from ...stores.points.backup.left_mounts import go_back_command
from ...stores.points.choice.copy_choice import has_copies, matching_copies
from ...stores.points.choice.succession import Succession
from ...stores.points.choice.target import RestoreTarget
from ...stores.points.point.manifest import Flaw, Point
from ...stores.points.restore.live_restore import ATTEMPTED, LiveRestore
from ...stores.points.sources.services import Service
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


def coverage_lines(
    swarm: SwarmData, point: Point, live: LiveRestore, selectors: t.Sequence[Selector]
) -> t.Iterator[str]:
    """Warn of requested data that is not restored, of other services that are rolled back too, and of data that no service mounts."""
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
    unused = [target for target in live.targets if not _writers(swarm, target)]
    for name, targets in _unmounted(swarm, unused).items():
        command = _go_back(swarm, point, name, targets)
        yield say.text(t"Service {name} no longer mounts this data. To change that, run after the restore: {command}")
    if removed := removed_services(swarm, live.targets):
        command = recreate_command(removed)
        yield say.text(t"To recreate the removed services that used this data, run after the restore: {command}")


def recreate_command(services: t.Iterable[str]) -> str:
    return say.playbook("bring_back", {"bring_back": ",".join(f"service/{name}" for name in services)})


def removed_services(swarm: SwarmData, targets: t.Sequence[RestoreTarget]) -> list[str]:
    """Return the removed services that used the restored data, unless a newer service writes to it, as after a rename."""
    users = {use.service for target in targets for use in target.copy.uses}
    for target in targets:
        former = {use.service for use in target.copy.uses if not use.read_only}
        if _writers(swarm, target) - former:
            users -= former
    return sorted(users - swarm.services.keys())


def absent_services(swarm: SwarmData, point: Point, live: LiveRestore, selectors: t.Iterable[Selector]) -> list[str]:
    """Return the removed services that the user has named, alone or by a stack that has no service left."""
    absent = [selector for selector in selectors if not (selector.is_all or _named_services(swarm, [selector]))]
    names = {
        name: names_of("services", name, point.services[name].stack) for name in removed_services(swarm, live.targets)
    }
    return [name for name in names if any(selector.selects_service(names[name]) for selector in absent)]


def with_renamed_services(swarm: SwarmData, point: Point, selectors: t.Iterable[Selector]) -> list[Selector]:
    """Replace each name of services that the point does not know by the data to which they write, if the point has any of it."""
    found = []
    for selector in selectors:
        services = [] if selector.is_all or has_copies(selector, point) else _named_services(swarm, [selector])
        mounts = [(service, mount) for service in services for mount in service.mounts if not mount.get("ReadOnly")]
        names = set()
        for copy in point.copies:
            if any(
                service.mount_names(mount, copy.data, node, None)
                for service, mount in mounts
                for node in swarm.nodes.values()
            ):
                names.add(copy.selector)
        found += Selector.parse(sorted(names), "restore_data") or [selector]
    return found


def refuse_unmounted(
    swarm: SwarmData, point: Point, targets: t.Sequence[RestoreTarget], selectors: t.Sequence[Selector]
) -> None:
    """Refuse to restore the data of a named service or stack into a volume or a path that the service no longer mounts."""
    named = {service.name for service in _named_services(swarm, (name for name in selectors if not name.is_all))}
    implied = [target for target in targets if not any(name.names_data(target.copy.data) for name in selectors)]
    for name, own in _unmounted(swarm, implied).items():
        if name not in named:
            continue
        cause = f"service {name} no longer mounts {', '.join(sorted({str(target.data) for target in own}))}"
        go_back = _go_back(swarm, point, name, own)
        names = say.options({"restore_data": sorted({target.copy.selector for target in targets})})
        remedy = say.text(t"Return the service to it: {go_back}. Then restore it only if its content is wrong")
        if not all(_exists(swarm, target) for target in own):
            remedy = say.text(t"That data is gone too, so restore it by name first: add {names}")
        if others := sorted({target.copy.selector for target in targets if _writers(swarm, target)}):
            remedy = say.text(
                t"{remedy}. To restore only what is mounted now, add {say.options({'restore_data': others})}"
            )
        raise Refused(ATTEMPTED, cause, remedy)


def _named_services(swarm: SwarmData, selectors: t.Iterable[Selector]) -> list[Service]:
    services = swarm.services.values()
    return [service for selector in selectors for service in services if selector.selects_service(service.names)]


def _node_of(swarm: SwarmData, target: RestoreTarget) -> Node:
    return next(swarm.nodes[node_id] for node_id, host in swarm.hosts.items() if host == target.host)


def _exists(swarm: SwarmData, target: RestoreTarget) -> bool:
    storage = swarm.facts[_node_of(swarm, target).id].storage
    return bool(storage and storage.holds(target.data))


def _writers(swarm: SwarmData, target: RestoreTarget) -> set[str]:
    """Return the services whose specs let them write to a target."""
    mounts = swarm.mounts.naming(target.data, _node_of(swarm, target))
    return {service.name for service, mount in mounts if not mount.get("ReadOnly")}


def _unmounted(swarm: SwarmData, targets: t.Iterable[RestoreTarget]) -> dict[str, list[RestoreTarget]]:
    """Return the targets that an existing service wrote to at the backup and no longer mounts, by the name of that service."""
    found = collections.defaultdict(list)
    for target in targets:
        users = {service.name for service in swarm.mounts.near(target.data, _node_of(swarm, target))}
        former = {use.service for use in target.copy.uses if not use.read_only}
        for name in sorted(former.intersection(swarm.services) - users):
            found[name].append(target)
    return found


def _go_back(swarm: SwarmData, point: Point, service: str, targets: t.Sequence[RestoreTarget]) -> str:
    """Return the command that mounts these targets again: as just before the change if that is known, else as at their backup."""
    sources = {target.source for target in targets}
    history = swarm.mount_history(())
    times = [
        left.former.until for left in history.left() if left.former.service == service and left.former.source in sources
    ]
    return go_back_command(service, min(times) if times else min(target.copy.point or point.id for target in targets))
