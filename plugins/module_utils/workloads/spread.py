# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the tasks of a service are spread as Swarm's scheduler would spread them. Pure."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ..encoding import Json
from ..engine.model import Task
from ..engine.services.activity import runs_to_completion
from ..engine.services.placement import SchedulerNode, capacity_by_node, host_ports, is_active
from .overrides.placing_label import PLACING
from .overrides.registry import overrides_of


def even_spread(
    current: t.Mapping[str, int], room: t.Mapping[str, int], branches: t.Mapping[str, t.Sequence[str]]
) -> dict[str, int]:
    """Return the task count per node that the scheduler would reach, adding each task to the emptiest branch and node.

    It fills the branches of the first placement preference evenly, then those of the next in each of them, and at last the
    nodes. Ties go to where a task need not move.

    Args:
        current: Tasks on each node by node ID.
        room: The result of capacity_by_node().
        branches: For each node its values of the placement preferences.

    Returns: tasks for each node of `room`, fewer than there are where there is no room for all.
    """
    before: t.Counter[tuple[str, ...]] = collections.Counter()
    now: t.Counter[tuple[str, ...]] = collections.Counter()
    paths = {}
    for node in sorted(room):
        whole = (*branches[node], node)
        paths[node] = [whole[: level + 1] for level in range(len(whole))]
        for branch in paths[node]:
            before[branch] += current.get(node, 0)
    for dummy in range(sum(current.values())):
        free = [path for node, path in paths.items() if now[path[-1]] < room[node]]
        if not free:
            break
        now.update(min(free, key=lambda path: [(now[branch], now[branch] >= before[branch]) for branch in path]))
    return {node: now[path[-1]] for node, path in paths.items()}


def _shift_to_lighter_nodes(
    even: t.Mapping[str, int], room: t.Mapping[str, int], others: t.Counter[str]
) -> dict[str, int]:
    """Move tasks of an even spread to the nodes with fewer tasks of `others`, as long as the spread stays even.

    Between nodes with as many tasks of a service, the total decides (moby/swarmkit manager/scheduler, nodeLess).
    """
    wanted = dict(even)
    lightest_first = sorted(wanted, key=lambda node: others[node])
    for source in reversed(lightest_first):
        for target in lightest_first:
            if others[target] < others[source] and wanted[target] + 1 == wanted[source] <= room[target]:
                wanted[source] -= 1
                wanted[target] += 1
    return wanted


@dataclasses.dataclass(frozen=True)
class Spread:
    """How the tasks of a service are spread.

    Attributes:
        verdict: `even`, `uneven`, `crowded`, or why there is no verdict, as swarm_rebalance returns it.
        reason: An explanation for messages.
        current: Tasks on each node by node ID.
        wanted: Tasks on each node if they were spread evenly. Those on a paused node stay there.
        moves: How many tasks are in the wrong place.
    """

    verdict: str
    reason: str
    current: t.Mapping[str, int]
    wanted: t.Mapping[str, int]
    moves: int = 0


def judge(
    service: Json, places: t.Sequence[SchedulerNode], tasks: t.Sequence[Task], *, by_load: bool = False
) -> Spread:
    """Decide whether a service is spread evenly. `tasks` has the tasks of all services.

    With `by_load`, an even service is `crowded` if a forced update would move a task to a node with at least two tasks fewer.
    """
    template: Json = service["Spec"]["TaskTemplate"]
    mode: Json = service["Spec"].get("Mode") or {}
    replicas = (mode.get("Replicated") or {}).get("Replicas") or 0
    update = (service.get("UpdateStatus") or {}).get("State") or ""
    history = [task for task in tasks if task.service_id == service["ID"]]
    own = list(filter(is_active, history))
    running = sum(task.state == "running" for task in own)
    current = collections.Counter(task.node_id for task in own if task.node_id)
    reservations = (template.get("Resources") or {}).get("Reservations") or {}
    mounts = (template.get("ContainerSpec") or {}).get("Mounts") or ()
    for verdict, applies, reason in (
        ("job", runs_to_completion(service["Spec"], history), "it is a job"),
        ("global", "Replicated" not in mode, "it has a task on every node"),
        ("not_judged", reservations.get("GenericResources"), "it reserves generic resources"),
        ("not_judged", any(mount.get("Type") == "cluster" for mount in mounts), "it mounts cluster volumes"),
        ("updating", update in ("updating", "rollback_started"), "an update is in progress"),
        ("paused", update in ("paused", "rollback_paused"), f"its last update is {update.replace('_', ' ')}"),
        ("updating", PLACING in overrides_of(service["Spec"]), "another run is placing its tasks"),
        ("unsettled", {running, len(own)} != {replicas}, f"{running} of its {replicas} tasks run"),
    ):
        if applies:
            return Spread(verdict, reason, current, current)
    room = capacity_by_node(service, places, tasks)
    movable = {node: count for node, count in current.items() if node in room}
    preferences = (template.get("Placement") or {}).get("Preferences") or ()
    names = [(preference.get("Spread") or {}).get("SpreadDescriptor") or "" for preference in preferences]
    branches = {}
    for place in places:
        branches[place.node.id] = [place.facts.get(name, "") for name in names]
    even = even_spread(movable, room, branches)
    if sum(even.values()) < sum(movable.values()):
        cause = f"there is room for {sum(even.values())} of its {sum(movable.values())} tasks"
        return Spread("not_judged", cause, current, current)
    wanted = even
    obstacle = ""
    # The scheduler chooses between equal branches by chance. With start-first, it also counts the tasks that will stop.
    has_one_branch = len({tuple(branches[node]) for node in room}) == 1
    has_host_port = bool(host_ports(service["Spec"]))  # its clients know the address of its node
    if by_load and has_one_branch and movable == current and not has_host_port:
        wanted = _shift_to_lighter_nodes(even, room, load_of(tasks) - current)
    starts_first = (service["Spec"].get("UpdateConfig") or {}).get("Order") == "start-first"
    if starts_first and replicas > 1 and wanted != even:
        obstacle = (
            "it could fill a node with fewer tasks, but only with the update order stop-first instead of start-first"
        )
        wanted = even
    is_uneven = replicas > 1 and any(count > even[node] for node, count in movable.items())
    moves = sum(max(0, count - (even if is_uneven else wanted)[node]) for node, count in movable.items())
    verdict = "uneven" if is_uneven else "crowded"
    return Spread(verdict if moves else "even", "" if moves else obstacle, current, {**current, **wanted}, moves)


def load_of(tasks: t.Iterable[Task]) -> t.Counter[str]:
    """Count the tasks on each node, as the scheduler does."""
    return collections.Counter(task.node_id for task in tasks if is_active(task))


def after_moves(tasks: t.Iterable[Task], service_id: str, spread: Spread) -> list[Task]:
    """Return the tasks as they would be with the wanted spread of one service."""
    nodes = list(collections.Counter(spread.wanted).elements())
    return [
        dataclasses.replace(task, node_id=nodes.pop()) if task.service_id == service_id and is_active(task) else task
        for task in tasks
    ]
