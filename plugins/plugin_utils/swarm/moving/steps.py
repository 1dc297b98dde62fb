# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and describe one move, whether it is new, continued or cancelled. Pure."""

import dataclasses
import json
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.activity import Activity
from ....module_utils.errors import Refused
from ....module_utils.listing import size_text
from ....module_utils.workloads.impact import Event, Fate, impact_of
from ....module_utils.workloads.move_record import (
    CANCEL_MOVE,
    CONTINUE_MOVE,
    DISCARD_WRITES,
    Move,
    MovedService,
    MovePhase,
)
from ....module_utils.workloads.move_tasks import may_have_written_to_target
from ....module_utils.workloads.workload import Workloads
from ...framework.planning.swarms import api_host
from .layout import TaskLayout
from .targets import TargetChoice


@dataclasses.dataclass(frozen=True)
class End:
    """The source or the target of a move."""

    name: str
    host: str  #: for delegate_to, which Ansible resolves even in a skipped task; a manager if the node does not answer
    answers: bool
    is_removed: bool


@dataclasses.dataclass(frozen=True)
class MoveStep:
    move: Move
    manager: str
    source: End
    target: End
    images: list[str]
    cancels: bool
    #: Where the role enters the move. `abandon` starts no service, because the source or its data is gone.
    begins_with: t.Literal["copy", "place", "return", "clean", "abandon"]
    stack_lines: list[str]  #: clauses that say what to change in stack files
    discards_writes: bool  #: whether the user lets a cancellation go back behind what was written on the target
    lost: list[str]  #: data that the source no longer has

    @property
    def title(self) -> str:
        return say.text(t"{self.move.names} from {self.source.name} to {self.target.name}")


def step_of(
    layout: TaskLayout, move: Move, *, cancels: bool = False, discards_writes: bool = False, lost: t.Sequence[str] = ()
) -> MoveStep:
    """Plan how one move starts, continues or is cancelled, and on which hosts.

    Raises Refused if a node that is needed does not answer, or a cancellation would drop the current data.
    """
    swarm = layout.swarm
    others = {host: info for host, info in swarm.swarm.infos.items() if info.node_id not in (move.source, move.target)}
    manager = api_host(others, swarm.swarm.cluster_id) or str(swarm.swarm.host)
    source = _end_of(layout, move.source, manager)
    target = _end_of(layout, move.target, manager)
    services = [service for service in move.services if service.name in swarm.services]
    images = sorted(
        {swarm.services[service.name].facts.image for service in services if service.nodes and service.is_restarted}
    )
    lines = [
        _stack_line(service, swarm.services[service.name].facts.stack)
        for service in services
        if constraint_change(service)
    ]
    step = MoveStep(
        move, manager, source, target, images, cancels, "clean", lines, cancels and discards_writes, list(lost)
    )
    if move.phase is MovePhase.DONE:
        return step
    if cancels or move.returns:
        return _way_back(layout, step)
    _require_answers(step, [target] if move.may_be_in_place else [source, target])
    if lost and not move.may_be_in_place:
        remedy = say.text(t"Put it back. Or give the move up, so that you can restore the data: {CANCEL_MOVE}")
        raise Refused(t"finish the move of {step.title}", t"{source.name} has lost {', '.join(lost)}", remedy)
    return dataclasses.replace(step, begins_with="place" if move.may_be_in_place else "copy")


def _end_of(layout: TaskLayout, node_id: str, manager: str) -> End:
    swarm = layout.swarm
    answers = node_id in swarm.facts
    host = swarm.hosts[node_id] if answers else manager
    return End(layout.name(node_id), host, answers, is_removed=node_id not in swarm.nodes)


def _way_back(layout: TaskLayout, step: MoveStep) -> MoveStep:
    move = step.move
    has_copy = move.may_be_in_place and not step.target.is_removed
    if move.may_be_in_place and not move.returns:
        _require_target_dispensable(layout, step)
    if move.has_stopped and step.source.is_removed:
        return dataclasses.replace(step, begins_with="abandon")
    if move.has_stopped:
        _require_answers(step, [step.source, step.target] if has_copy else [step.source])
    return dataclasses.replace(step, begins_with="abandon" if step.lost else "return")


def _require_target_dispensable(layout: TaskLayout, step: MoveStep) -> None:
    """Refuse a cancellation that could discard writes on the target.

    Once the services were started there, a task may have run well that Swarm has forgotten by now.
    """
    move = step.move
    attempted = say.text(t"cancel the move of {step.title}")
    services = [
        layout.swarm.services[service.name] for service in move.services if service.name in layout.swarm.services
    ]
    specs = {service.facts.id: service.spec for service in services}
    tasks = [task for service in services for task in service.facts.tasks]
    is_newer = move.phase is MovePhase.STARTED or move.has_served or may_have_written_to_target(move, specs, tasks)
    cause = say.text(t"the current data is on {step.target.name}")
    finish = say.text(t"To finish the move, run: {CONTINUE_MOVE}")
    if step.source.is_removed or step.lost:
        if not step.target.is_removed and (step.source.is_removed or not step.discards_writes):
            options = {"move_data_cancel": "true", "move_data_discard_writes": "true"}
            give_up = say.text(t". If the target has lost it too, run: {say.playbook('move_data', options)}")
            raise Refused(
                attempted, t"{cause}, and the source no longer has a copy", finish + give_up if step.lost else finish
            )
    elif is_newer and not step.discards_writes:
        raise Refused(
            attempted, cause, DISCARD_WRITES if step.target.is_removed else say.text(t"{finish}. {DISCARD_WRITES}")
        )


def _require_answers(step: MoveStep, ends: t.Iterable[End]) -> None:
    for end in ends:
        if end.answers:
            continue
        remedy = say.text(
            t"Bring that host back, and run again. If it is gone for good, remove its node: "
            t"{say.playbook('remove_node', {'remove_node_node': str(end.name)})}. Then cancel the move: {CANCEL_MOVE}"
        )
        if not step.move.has_stopped or (end is step.target and not step.move.may_be_in_place):
            remedy = say.text(t"Bring that host back, and run again. Or cancel the move: {CANCEL_MOVE}")
        raise Refused(t"finish the move of {step.title}", t"{end.name} does not answer", remedy)


def constraint_change(service: MovedService) -> str:
    """Describe the change of placement, such as "the constraint B instead of A"; empty if nothing changes."""
    added = [constraint for constraint in service.constraints if constraint not in service.former_constraints]
    removed = [constraint for constraint in service.former_constraints if constraint not in service.constraints]
    if not added:
        return ""
    return f"the constraint {added[0]}" + (f" instead of {' and '.join(removed)}" if removed else "")


def _stack_line(service: MovedService, stack: str) -> str:
    where = f"in the file of stack {stack}" if stack else "if you deploy it from a file"
    key = f"services.{service.name.removeprefix(f'{stack}_')}.deploy.placement"
    setting = say.literal(f"constraints: {json.dumps(service.constraints)}")
    return say.text(t"{where}, put this under {key}, or the next deployment will undo the move: {setting}")


def new_lines(step: MoveStep, choice: TargetChoice) -> t.Iterator[str]:
    yield say.text(t"Will move {step.title}")
    for data, size in zip(step.move.data, choice.sizes, strict=False):
        renamed = f" as {data.target}" if data.target != data.source else ""
        if data.is_inner:
            yield f"  {data} will move{renamed} with the data around it"
        else:
            yield say.text(t"  {data} ({size_text(size)}) will be copied{renamed}, and set aside on {step.source.name}")
    yield from (
        say.text(t"  the present content of {data} on {step.target.name} will be set aside") for data in choice.replaced
    )
    yield from _service_lines(step)


def hold_lines(step: MoveStep, before: Workloads) -> t.Iterator[str]:
    service_ids = {service.id for service in step.move.services if service.is_restarted}
    for effect in impact_of(before, [step.move.source], Event.RESTART, service_ids=service_ids).effects:
        if effect.fate is Fate.KEPT:
            yield say.text(t"  service {effect.service} will be held on {step.source.name} during the copy")
        elif effect.fate is Fate.LEAVES_DATA:
            yield say.warning(
                t"service {effect.service} cannot be held on {step.source.name} during the copy "
                t"({effect.obstacle}). If that node fails, Swarm can start it without its data"
            )


def _service_lines(step: MoveStep) -> t.Iterator[str]:
    for service in step.move.services:
        if service.activity is Activity.FINISHED:
            yield say.text(
                t"  job {service.name} has finished, and will be scaled to 0, because a new constraint would run it again. "
                t"To run it on {step.target.name} instead, add {say.options({'swarm_rerun_jobs': service.name})}"
            )
        elif service.activity is Activity.RESTING:
            yield say.text(
                t"  job {service.name} will run on {step.target.name} right after the move, and will not be waited for"
            )
        elif service.activity in (Activity.FAILING, Activity.NEVER_STARTED):
            yield f"  service {service.name} does not work ({service.activity.value}), and will not be waited for"
        if (
            service.nodes
            and service.activity in (Activity.RUNNING, Activity.FAILING)
            and step.move.phase is MovePhase.COPYING
        ):
            tasks = "its task" if len(service.nodes) == 1 else f"all its {len(service.nodes)} tasks"
            yield f"  service {service.name} will stop {tasks} for the last pass"
        if constraint_change(service):
            yield f"  service {service.name} will get {constraint_change(service)}"


def unfinished_lines(step: MoveStep) -> t.Iterator[str]:
    move = step.move
    source = step.source.name
    target = step.target.name
    if step.begins_with == "clean":
        yield say.text(t"Will remove the temporary files of the move of {step.title}, which has ended")
    elif step.begins_with == "abandon":
        fate = f"has lost {', '.join(step.lost)}" if step.lost else "has left the swarm"
        yield say.text(t"Will give up the move of {step.title}, whose source {fate}. The services will stay stopped")
    elif step.begins_with != "return":
        yield say.text(t"Will continue the move of {step.title} (phase: {move.phase.value})")
        yield from _service_lines(step)
    elif not move.has_stopped:
        copy = "remove the partial copy" if step.source.answers else "set the partial copy aside"
        yield say.text(t"Will cancel the move of {step.title}, and {copy}. No service will stop")
    else:
        yield say.text(t"Will take back the move of {step.title}, and start the services on the data of {source}")
        if move.phase is MovePhase.STARTED or (move.may_be_in_place and step.discards_writes):
            yield say.warning(t"they may have accepted writes on {target}, which the data of {source} lacks")
