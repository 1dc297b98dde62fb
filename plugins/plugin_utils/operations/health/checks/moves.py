# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report a move of data that has not finished, and one whose constraint a deployment has undone."""

from .....module_utils import say
from .....module_utils.errors import Refused
from .....module_utils.workloads.move_record import FINISH_MOVE, HOME, MOVE, is_being_moved
from .....module_utils.workloads.overrides.registry import overrides_of
from ....framework.planning.swarm_workloads import unfinished_move
from ....swarm.applications.data_advice import DataService
from ....swarm.health.finding import Finding, Findings
from ....swarm.moving.pins import pinned
from ..context import Context


def check_unfinished_move(context: Context) -> Findings:
    try:
        move = unfinished_move(context.swarm.view)
    except Refused as error:
        yield Finding(
            "data_move_unfinished",
            "error",
            say.text(t"the label {MOVE} is unreadable: {error.cause}"),
            remedy=error.remedy,
        )
        return
    if move:
        source, target = (say.node(context.workloads.hostname(end)) for end in (move.source, move.target))
        what = say.text(t"the move from {source} to {target} has not finished (phase: {move.phase.value})")
        remedy = say.text(t"Unless it is still running: {FINISH_MOVE}")
        yield Finding(
            "data_move_unfinished", "error" if move.has_stopped else "warning", what, move.names, remedy=remedy
        )
    recorded = {moved.id for moved in move.services} if move else set()
    for service in context.workloads.services:
        if is_being_moved(service["Spec"]) and service["ID"] not in recorded:
            name = service["Spec"]["Name"]
            what = "a move has stopped the service, and was given up"
            remedy = "Restore its data: " + say.playbook("restore_data", {"restore_data": say.text(t"service/{name}")})
            yield Finding("data_move_unfinished", "error", what, name, remedy=remedy)


def check_undone_moves(context: Context) -> Findings:
    nodes = context.workloads.nodes
    for service in DataService.all_of(context):
        homes = sorted(key for key, node in nodes.items() if HOME + service.name in node.labels)
        if not service.homes or not set(service.homes) <= set(homes) or overrides_of(service.spec):
            continue
        allowed = {key for key in nodes if not service.unmet(key)}
        if set(service.homes) <= allowed <= set(homes):
            continue
        wanted = pinned(service.name, service.constraints, homes, nodes)
        options = [f"--constraint-rm={constraint}" for constraint in service.constraints if constraint not in wanted]
        options += [f"--constraint-add={constraint}" for constraint in wanted if constraint not in service.constraints]
        if not options:  # its node has changed, which the findings on its tasks explain
            continue
        command = say.command(t"docker service update {say.words(options)} {service.name}")
        first = "See the finding on its data first" if service.has_left else say.text(t"Run: {command}")
        what = say.text(
            t"move_data has moved its data ({service.where()}), but its constraints no longer keep it there"
        )
        yield Finding(
            "data_move_undone",
            "warning",
            what,
            service.name,
            remedy=say.text(t"{first}. Put {wanted[-1]} in its stack file"),
        )
