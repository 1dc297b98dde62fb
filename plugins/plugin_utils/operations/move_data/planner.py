# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the moves of services to other nodes with their data, one group after another."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.moment import moment_text
from ....module_utils.results.data_move import DataMoveResult
from ....module_utils.workloads.move_record import MOVE_ID
from ...framework.planning.lines import detail, to_do
from ...framework.planning.options.move_data import MoveDataOptions
from ...framework.planning.plan import CHECK_HEALTH, Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarm_workloads import unfinished_move
from ...stores.points.point.manifest import point_id
from ...stores.points.runs import overlap, this_run
from ...stores.points.sources.swarm_data import SwarmData
from ...swarm.applications.check import Expected
from ...swarm.applications.phases import ApplicationsPlan, add_application_check
from ...swarm.moving.layout import ATTEMPTED
from ...swarm.moving.move_plan import MovePlan
from ...swarm.moving.request import NAME_IT, MoveRequest, parse_request
from ...swarm.moving.scope import MoveScope
from ...swarm.moving.steps import hold_lines, new_lines, step_of, unfinished_lines
from ...swarm.moving.targets import Targets, lost_data, source_inquiries
from ...swarm.recovery import recreation
from .course import BACK, ENDING, FORWARD, MoveCourse, MoveReport

PLANNER = Planner(subject=Subject.of_managers("__move_data_info"))
#: SwarmData reads the settings of each host if a role has collected them, which this one does not.
_HOST_SETTINGS = ("__move_data_settings",)
_SCOPE = ["__move_data_info", "__swarm_move_request"]
_PROGRESS = ["__swarm_moves", "__move_data_progress"]
_BACK_UP = (
    t"back up the data, because earlier recovery points have it on the former nodes: {say.playbook('backup_data')}"
)
_OUTCOMES = {
    "moved": "Completed the move of",
    "returned": "Cancelled the move of",
    "unfinished": "Did not finish the move of",
    "abandoned": "Abandoned the move of",
}


@dataclasses.dataclass(kw_only=True)
class MoveProgress(Plan):
    moves: list[MoveReport] = dataclasses.field(default_factory=list)  #: those that this run has ended


@dataclasses.dataclass(kw_only=True)
class ReturnDecision(Plan):
    """Whether and how one move is rolled back; see MoveCourse."""

    returns: bool
    withdraws: bool
    reinstates: bool
    keeps_copy: bool
    checks_target: bool  #: whether a restart of the target would explain the failure


@dataclasses.dataclass(kw_only=True)
class Ending(Plan):
    state: str  #: of swarm_data_move on both nodes
    forgets: bool  #: whether the record is removed once both nodes are clean
    is_forced: bool  #: whether it is removed even if they are not


@dataclasses.dataclass(frozen=True)
class MoveDataStats:
    """The statistic quorate_move_data."""

    good: bool
    moves: list[MoveReport]


def _registered(*steps: t.Iterable[str]) -> list[str]:
    return [*_PROGRESS, *(f"__move_data_{name}" for names in steps for name in names)]


def _swarm(play: Play) -> SwarmData:
    return SwarmData(play, recreation.only_swarm(play, ATTEMPTED))


def _scope(play: Play) -> MoveScope:
    return MoveScope(
        _swarm(play),
        play.required("move_request", MoveRequest),
        play.options_for(MoveDataOptions),
        play.shared.swarm_rerun_jobs,
    )


def _course(play: Play) -> MoveCourse:
    return MoveCourse(play, play.required("moves", MovePlan).moves[len(play.required("progress", MoveProgress).moves)])


@PLANNER.phase(required=["__move_data_info"], ignored=_HOST_SETTINGS)
def request(play: Play) -> MoveRequest:
    """Resolve the services, stacks and nodes that the user has named."""
    swarm = _swarm(play)
    options = play.options_for(MoveDataOptions)
    if not (options.move_data or options.cancel or unfinished_move(swarm.swarm.view)):
        raise Refused(ATTEMPTED, "nothing is named, and no move is unfinished", NAME_IT)
    if options.discard_writes and not options.cancel:
        remedy = t"To cancel the move, add {say.options({'move_data_cancel': 'true'})}"
        raise Refused(ATTEMPTED, "move_data_discard_writes applies only to a cancellation", remedy)
    return parse_request(options, swarm)


@PLANNER.phase(required=_SCOPE, ignored=_HOST_SETTINGS)
def sources(play: Play) -> Plan:
    """Refuse to overlap with another run, and plan the inspection of the data on the source nodes."""
    if refusal := overlap(this_run("move_data", play.infos), play.infos, ATTEMPTED):
        raise refusal
    scope = _scope(play)
    if not 0 <= scope.options.port <= 65535:
        raise Refused(ATTEMPTED, f"move_data_port is {scope.options.port}", "Use a TCP port, or 0 for any free one")
    scope.require_any_data()
    return Plan(steps=source_inquiries(scope))


@PLANNER.phase(required=[*_SCOPE, "__move_data_measured"], ignored=_HOST_SETTINGS)
def candidates(play: Play) -> Plan:
    """Plan the inspection of the possible target nodes."""
    return Plan(steps=Targets(_scope(play), play.outcomes("measured", DataMoveResult)).inquiries())


@PLANNER.phase(required=[*_SCOPE, "__move_data_measured", "__move_data_inspected"], ignored=_HOST_SETTINGS)
def plan(play: Play) -> MovePlan:
    """Choose the target node of each group of services, and describe the moves."""
    scope = _scope(play)
    cancels = play.required("move_request", MoveRequest).cancels
    planned = MovePlan(cluster_id=scope.layout.swarm.swarm.cluster_id, run=this_run("move_data", play.infos))
    if scope.unfinished:
        lost = lost_data(scope, play.outcomes("measured", DataMoveResult))
        discards = scope.options.discard_writes
        planned.moves.append(
            step_of(scope.layout, scope.unfinished, cancels=cancels, discards_writes=discards, lost=lost)
        )
        planned.lines += unfinished_lines(planned.moves[0])
    targets = Targets(scope, play.outcomes("measured", DataMoveResult))
    warnings = dict.fromkeys(scope.warnings())
    for group in scope.groups:
        move_id = f"{MOVE_ID}{point_id(moment_text(play.now))}-{len(planned.moves) + 1}"
        before = scope.layout.workloads()
        choice = targets.choose(group, play.outcomes("inspected", DataMoveResult), move_id)
        planned.moves.append(step_of(scope.layout, choice.move))
        planned.lines += [*new_lines(planned.moves[-1], choice), *hold_lines(planned.moves[-1], before)]
    if not planned.moves:
        result = "No move is unfinished" if cancels else "No data needs to move"
        planned.lines.append(detail(result))
        planned.verdict = [f"{result}, so nothing was changed."]
    planned.lines += [say.warning(text) for text in warnings]
    if names := ", ".join(scope.left_out()):
        planned.reminders = [
            say.warning(f"the interrupted run was also to move {names}. This run leaves that data where it is")
        ]
    planned.reminders += [say.warning(text) for text in scope.job_warnings()]
    planned.lines += planned.reminders
    return planned


@PLANNER.phase(required=["__swarm_moves"])
def confirmation(play: Play) -> MoveProgress:
    """Ask for confirmation of the planned moves or of the cancellation, if there is any."""
    moves = play.required("moves", MovePlan).moves
    if not moves:
        return MoveProgress(stats=MoveDataStats(good=True, moves=[]))
    if moves[0].cancels or moves[0].move.returns:
        return MoveProgress(intent=say.text(t"The move of {moves[0].title} will be cancelled."))
    titles = say.join("; ", (step.title for step in moves))
    return MoveProgress(
        intent=say.text(t"These services will stop, and move with their data: {titles}. No data will be deleted.")
    )


@PLANNER.phase(required=_registered(FORWARD))
def verdict(play: Play) -> ReturnDecision:
    """Decide whether the services go back to the source."""
    course = _course(play)
    return ReturnDecision(
        returns=course.returns,
        withdraws=course.withdraws,
        reinstates=course.may_have_stopped,
        keeps_copy=course.keeps_copy,
        checks_target=course.withdraws and course.step.begins_with in ("copy", "place"),
    )


@PLANNER.phase(required=_registered(FORWARD, BACK))
def ending(play: Play) -> Ending:
    """Plan the cleanup. An unfinished move keeps its files and its record, but its TLS keys are deleted."""
    course = _course(play)
    abandons = course.is_abandoned
    return Ending(
        state="cleaned" if course.is_settled or abandons else "closed",
        forgets=course.is_settled or abandons,
        is_forced=course.step.cancels or abandons,
    )


@PLANNER.phase(required=_registered(FORWARD, BACK, ENDING))
def progress(play: Play) -> MoveProgress:
    """Report one move. A failure ends the run."""
    course = _course(play)
    moves = [*play.required("progress", MoveProgress).moves, course.summary()]
    failures = course.failures()
    remaining = play.required("moves", MovePlan).moves[len(moves) :]
    if failures and remaining:
        failures.append(say.text(t"Not begun: {say.join('; ', (step.title for step in remaining))}."))
    result = MoveProgress(moves=moves, lines=list(course.lines()), failures=failures, stats=MoveDataStats(False, moves))
    result.closing_warnings = list(course.reminders())
    if (failures or not remaining) and any(move.outcome == "moved" for move in moves):
        result.closing_warnings.append(to_do(_BACK_UP))
    if failures:
        result.verdict = _verdict(moves)
    return result


def _verdict(moves: t.Iterable[MoveReport]) -> list[str]:
    return [
        say.text(
            t"{_OUTCOMES[move.outcome]} {', '.join(move.services) or 'the data'} from {move.source} to {move.target}."
        )
        for move in moves
    ]


def expected_applications(play: Play) -> Expected:
    """Select the services that must work: those that ran before their stop. A job that has finished has no replicas."""
    planned = play.required("moves", MovePlan)
    present = recreation.only_swarm(play, ATTEMPTED).view.facts.services
    stopped = (step.move for step in planned.moves if step.move.has_stopped or not step.cancels)
    ids = {service.id for move in stopped for service in move.services if service.is_awaited}
    # Swarm may notice only during this run that the source is down.
    without_source = (step.move for step in planned.moves if not step.source.answers)
    stranded = {service.id for move in without_source for service in move.services} - ids
    return Expected(
        excused_services={
            service.name: "the source of its move does not answer"
            for service in present or ()
            if service.id in stranded
        },
        swarms=[planned.cluster_id],
        services=[service.name for service in present or () if service.id in ids],
        may_have_no_replicas=True,
    )


add_application_check(PLANNER, expected_applications, required=["__move_data_info", "__swarm_moves"])


@PLANNER.phase(required=[*_PROGRESS, "__swarm_applications"])
def report(play: Play) -> Plan:
    """Report the moves. The run succeeds only if the application check has passed."""
    failures = play.required("applications", ApplicationsPlan).failures
    stats = MoveDataStats(not failures, play.required("progress", MoveProgress).moves)
    reminders = play.required("moves", MovePlan).reminders
    return Plan(lines=reminders, failures=failures, stats=stats, verdict=_verdict(stats.moves), next_step=CHECK_HEALTH)
