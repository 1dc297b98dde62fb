# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the rotation of every swarm's unlock key, or the switch of autolock, without losing a key.

The current key is stored in the escrow before the change, and the new key right after it. The old key is retired once
every manager's key file is verified.

A run that is asked to rotate does so also after an interrupted run: nothing proves who made or saw the key that it finds.
"""

import dataclasses

from ....module_utils import say
from ....module_utils.moment import moment
from ...framework.keys.rotation import ROTATE_KEY, Rotation, rotations_of
from ...framework.planning.blank_managers import report_blank_managers
from ...framework.planning.lines import detail, to_do, with_brief
from ...framework.planning.options.rotate_unlock_key import RotateUnlockKeyOptions
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.report_lines import report_swarms
from ...swarm.applications.phases import add_application_check
from .delegated_phases import add_delegated_phases

PLANNER = Planner(subject=EACH_SWARM)
add_application_check(PLANNER, required=["__rotate_unlock_key_info"])
#: Seconds to wait for a leader, and for a manager to adopt a new key.
WAIT = 60
_ROTATE = "To rotate it, add " + say.options({"rotate_unlock_key_policy": "always"})


@dataclasses.dataclass(kw_only=True)
class RotationPlan(Plan):
    #: The cluster ID of each manager that stores the current key in the escrow.
    steps: dict[str, str] = dataclasses.field(default_factory=dict)
    timeouts: dict[str, int] = dataclasses.field(default_factory=dict)  #: seconds, for each manager that takes part


@dataclasses.dataclass(frozen=True)
class KeyChange:
    """The options of swarm_unlock_key."""

    cluster_id: str
    autolock: bool
    rotate: bool
    current_fingerprint: str


@dataclasses.dataclass(kw_only=True)
class ChangePlan(Plan):
    steps: dict[str, KeyChange] = dataclasses.field(default_factory=dict)
    copies: list[str]  #: the other managers, which check and copy their key file first
    proofs: dict[str, str]  #: the cluster ID of each manager that verifies its key file afterwards


@dataclasses.dataclass(kw_only=True)
class ReadyPlan(Plan):
    ready: list[str]  #: the managers that may make their planned change


@dataclasses.dataclass(frozen=True)
class Retirement:
    cluster_id: str
    fingerprints: list[str]


@dataclasses.dataclass(kw_only=True)
class RetirementPlan(Plan):
    steps: dict[str, Retirement] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class SwarmRotationStats:
    """The outcome of one swarm's rotation, as the statistic shows it."""

    cluster_id: str
    host: str | None
    problem: str
    change: str | None
    previous: str | None
    current: str | None
    good: bool


@dataclasses.dataclass(frozen=True)
class RotationStats:
    good: bool
    swarms: list[SwarmRotationStats]


@dataclasses.dataclass(kw_only=True)
class RotationReport(Plan):
    stats: RotationStats | None = None


@PLANNER.phase(required=["__rotate_unlock_key_info"])
def plan(play: Play) -> RotationPlan:
    """Select the managers that take part in each swarm's rotation, and the manager that stores the current key in the escrow."""
    result = RotationPlan()
    for rotation in rotations_of(play):
        swarm = rotation.swarm
        if not rotation.problem:
            result.steps[str(swarm.host)] = swarm.cluster_id
            for host in rotation.hosts:
                result.timeouts[host] = play.for_hosts(swarm.infos, actor=host).shared.swarm_wait_timeout or WAIT
            result.lines.append(
                detail(t"{say.swarm_label(swarm.cluster_id)}will check the key on {', '.join(rotation.hosts)}")
            )
    return result


@PLANNER.phase(
    required=["__rotate_unlock_key_info", "__rotate_unlock_key_before"],
    ignored=[
        "__rotate_unlock_key_copied",
        "__rotate_unlock_key_made",
        "__rotate_unlock_key_retired",
    ],
)
def change(play: Play) -> ChangePlan:
    """Decide for each swarm whether to rotate its unlock key, switch autolock, or change nothing."""
    result = ChangePlan(copies=[], proofs={})
    for rotation in rotations_of(play):
        if rotation.problem:
            continue
        options = play.for_hosts(rotation.swarm.infos).options_for(RotateUnlockKeyOptions)
        step, description = _choose_change(options, play.now, rotation)
        line = say.text(t"{say.swarm_label(rotation.swarm.cluster_id)}{description}")
        result.lines.append(line if _only_enables(options) and step is None else detail(line))
        if step:
            result.steps[str(rotation.swarm.host)] = step
        if step or play.check:
            result.copies += [host for host in rotation.hosts if host != rotation.swarm.host]
        if not play.check:
            result.proofs.update(dict.fromkeys(rotation.hosts, rotation.swarm.cluster_id))
    return result


@PLANNER.phase(
    required=["__rotate_unlock_key_info", "__rotate_unlock_key_before", "__rotate_unlock_key_copied"],
    ignored=["__rotate_unlock_key_made", "__rotate_unlock_key_retired"],
)
def ready(play: Play) -> ReadyPlan:
    """Allow the key change in each swarm whose managers all have the current key, and a copy of their key file."""
    return ReadyPlan(ready=[str(rotation.swarm.host) for rotation in rotations_of(play) if not rotation.problem])


@PLANNER.phase(
    required=[
        "__rotate_unlock_key_info",
        "__rotate_unlock_key_before",
        "__rotate_unlock_key_copied",
        "__rotate_unlock_key_made",
        "__rotate_unlock_key_proof",
    ],
    ignored=["__rotate_unlock_key_retired"],
)
def retire(play: Play) -> RetirementPlan:
    """Plan to retire the older keys in the escrow, for each swarm in which every manager has verified the current key."""
    steps = {}
    for rotation in rotations_of(play):
        is_verified = not rotation.problem and not rotation.missing
        if rotation.older and is_verified and not play.check:
            steps[str(rotation.swarm.host)] = Retirement(rotation.swarm.cluster_id, rotation.older)
    return RetirementPlan(steps=steps)


@PLANNER.phase(
    required=[
        "__rotate_unlock_key_info",
        "__rotate_unlock_key_before",
        "__rotate_unlock_key_copied",
        "__rotate_unlock_key_made",
        "__rotate_unlock_key_proof",
        "__rotate_unlock_key_retired",
    ],
)
def report(play: Play) -> RotationReport:
    """Report for each swarm how its unlock key has changed, and which managers have verified the key."""
    rotations = {rotation.swarm.cluster_id: rotation for rotation in rotations_of(play)}

    def describe(stats: SwarmRotationStats) -> str:
        rotation = rotations[stats.cluster_id]
        line = say.prefixed(
            t"{rotation.describe_change(check=play.check)}; ", rotation.describe_verification(check=play.check)
        )
        return say.prefixed(t"{line}; ", _change_warning(rotation)) if rotation.change_error else line

    swarm_stats = [_stats_of(rotation) for rotation in rotations.values()]
    swarms = [dataclasses.replace(rotation.swarm, problem=rotation.problem) for rotation in rotations.values()]
    expected = {}
    for host, info in play.infos.items():
        options = play.for_host(host).options_for(RotateUnlockKeyOptions)
        if not options.only and info.aliases.isdisjoint(options.missing_managers):
            expected[host] = info
    outcomes = {str(stats.host): Outcome(SwarmRotationStats, vars(stats)) for stats in swarm_stats}
    summary = report_swarms(expected, swarms, outcomes, describe)
    for number, rotation in enumerate(rotations.values()):
        if not rotation.problem:
            summary.lines[number] = with_brief(summary.lines[number], *_warnings(rotation, check=play.check))
    report_blank_managers(summary, play, expected)
    return RotationReport(
        lines=summary.lines,
        failures=summary.failures,
        stats=RotationStats(good=not summary.failures, swarms=swarm_stats),
        verdict=[rotation.verdict(check=play.check) for rotation in rotations.values()],
        closing_warnings=[] if play.check else _left_to_do(play, list(rotations.values())),
    )


add_delegated_phases(PLANNER)


def _change_warning(rotation: Rotation) -> str:
    return say.warning(t"the change took effect although its task failed: {rotation.change_error}")


def _warnings(rotation: Rotation, *, check: bool) -> list[str]:
    """Return the warnings of a successful rotation: about absent managers, and a task that failed although the key changed."""
    warnings = [say.warning(rotation.describe_absence())] if rotation.missing and not check else []
    if rotation.change_error:
        warnings.append(_change_warning(rotation))
    return [say.prefixed(say.swarm_label(rotation.swarm.cluster_id), line) for line in warnings]


def _left_to_do(play: Play, rotations: list[Rotation]) -> list[str]:
    """Ask to save each escrow file that has a new key, and to rotate a key that another operation could not replace."""
    lines = []
    for rotation in rotations:
        own = play.for_hosts(rotation.swarm.infos)
        if own.shared.swarm_escrow_file and rotation.change in ("rotate", "enable"):
            path = own.shared.swarm_escrow_file
            lines.append(to_do(f"save {path} again, outside the controller. Later backups need the new unlock key."))
        if own.options_for(RotateUnlockKeyOptions).only and rotation.problem and not rotation.change:
            lines.append(
                to_do(
                    t"rotate the unlock key of {say.swarm(rotation.swarm.cluster_id)}, "
                    t"which this run could not. Correct the error, and run: {ROTATE_KEY}"
                )
            )
    return list(dict.fromkeys(lines))


def _choose_change(options: RotateUnlockKeyOptions, now: float, rotation: Rotation) -> tuple[KeyChange | None, str]:
    """Return the change to a swarm's key, if any, and its description."""
    current = rotation.current
    has_autolock = current is not None
    wants_autolock = has_autolock if options.autolock == "unchanged" else options.autolock == "enabled"
    step = KeyChange(rotation.swarm.cluster_id, wants_autolock, rotate=False, current_fingerprint=current or "")
    if wants_autolock != has_autolock:
        return step, f"will switch autolock {'on' if wants_autolock else 'off'}"
    if not has_autolock:
        return None, "autolock will stay off"
    if _only_enables(options):
        return None, say.text(t"autolock is already on; will keep the key {say.key(current)}. {_ROTATE}")
    if not _is_due(rotation, options, now):
        return None, "will keep the key " + say.key(current)
    return dataclasses.replace(step, rotate=True), "will rotate the key " + say.key(current)


def _only_enables(options: RotateUnlockKeyOptions) -> bool:
    """Whether the run is asked for autolock, and not for a rotation."""
    return options.policy == "auto" and options.autolock == "enabled" and not options.only


def _is_due(rotation: Rotation, options: RotateUnlockKeyOptions, now: float) -> bool:
    if options.only:
        exposed = options.only[rotation.swarm.cluster_id]
        return rotation.current in exposed if isinstance(exposed, list) else exposed in ("", rotation.current)
    if options.policy == "never":
        return False
    if options.policy != "older_than" or not rotation.created:  # a key of unknown age counts as old
        return True
    return (now - moment(rotation.created)) / 86400 >= options.older_than


def _stats_of(rotation: Rotation) -> SwarmRotationStats:
    return SwarmRotationStats(
        cluster_id=rotation.swarm.cluster_id,
        host=rotation.swarm.host,
        problem=rotation.problem,
        change=rotation.change,
        previous=rotation.previous,
        current=rotation.current,
        good=not rotation.problem,
    )
