# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add to the finding of a sick service when it last ran, what has changed since, and the command that undoes that. Pure."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.moment import moment, moment_text
from ....module_utils.raft.specs import Hidden
from ....module_utils.raft.timeline.earlier_state import EarlierState
from ....module_utils.results.history import HistoryResult
from ...framework.planning.outcome import Outcome
from ...framework.planning.swarms import limited_to
from ...stores.archives.archive_search import variables_for
from ...stores.points.point.manifest import created_of
from ...swarm.applications.earlier_states import describe, return_command
from ...swarm.applications.tasks import BELOW_REPLICAS
from ...swarm.health.finding import SEVERITIES, Finding
from ...swarm.health.result import SwarmHealth, hosts_in
from ...swarm.repair.advice import Archive, newest_of

#: The findings about a service that a deployment can cause.
_SICK = (
    BELOW_REPLICAS,
    "reference_missing",
    "service_without_node",
    "task_out_of_memory",
    "tasks_keep_crashing",
    "tasks_stuck",
    "update_paused",
)
#: These count ended tasks, which may be those of a deployment that has been undone.
_OF_LAST_HOUR = ("task_out_of_memory", "tasks_keep_crashing")


def questions(swarm: SwarmHealth) -> list[str]:
    """Return the option last_good of swarm_history for a swarm's findings."""
    return sorted(set(filter(None, map(_question, swarm.findings))))


def _question(finding: Finding) -> str:
    if finding.left_mount:
        return f"{finding.object}:{finding.left_mount}"
    return finding.object if finding.id in _SICK else ""


def explained(
    swarm: SwarmHealth, log: Outcome[HistoryResult], archives: t.Sequence[Archive], *, is_alone: bool
) -> SwarmHealth:
    """Return a swarm's health with the last good state in the first finding of each sick service.

    A service that has left its data gets only the way back to that data, because its later states ran without it.
    """
    asked = {finding.object: _question(finding) for finding in swarm.findings if finding.left_mount}
    states = log.value.last_good if log.value else {}
    seen = set()
    undoing: dict[str, Finding] = {}  # by service
    others = []
    for finding in swarm.findings:
        if not _question(finding) or finding.object in seen:
            others.append(finding)
            continue
        seen.add(finding.object)
        revised = finding
        if state := states.get(asked.get(finding.object, finding.object)):
            revised = _with_state(swarm, finding, state, archives, is_alone=is_alone)
        elif log.value is None:
            what = say.text(t"{finding.what}. Its earlier state is unknown ({log.cause})")
            revised = dataclasses.replace(finding, what=what)
        if revised.remedy == finding.remedy:
            others.append(revised)
        else:
            undoing[finding.object] = revised
    # The cause comes before its consequences, such as a backup that would not start.
    findings = [*undoing.values(), *(_deferring(finding, undoing.get(finding.object)) for finding in others)]
    return dataclasses.replace(swarm, findings=sorted(findings, key=lambda finding: SEVERITIES.index(finding.severity)))


def _deferring(finding: Finding, undoing: Finding | None) -> Finding:
    """Let a further finding of a service refer to the one that returns it. A pin would change the spec to be reverted."""
    if undoing and (_question(finding) or finding.id == "service_unpinned"):
        return dataclasses.replace(finding, remedy=f"Fix {undoing.id} first")
    return finding


def _with_state(
    swarm: SwarmHealth, finding: Finding, state: EarlierState, archives: t.Sequence[Archive], *, is_alone: bool
) -> Finding:
    if not state.differences:
        if finding.id in _OF_LAST_HOUR:
            return finding
        what = say.text(t"{finding.what}. No deployment explains this: nothing has changed since it last ran")
        return dataclasses.replace(finding, what=what)
    if not state.has_run:
        when = f"The raft log does not reach back to when it ran. Changed at {state.time}"
    elif finding.left_mount:
        when = f"It ran on that data until {state.time}. Changed since"
    else:
        when = f"Its last good state ended at {state.time}. Changed since"
    what = say.text(t"{finding.what}. {when}: {describe(state, finding.object)}")
    steps = _label_steps(state)
    if command := state.objects and _command(swarm, state, archives):
        command = command if is_alone else limited_to(hosts_in(swarm), command)
        goal = "that state" if state.at else "the last backup before that"
        steps.append(say.text(t"{'Then' if steps else 'To'} return to {goal}: {command}"))
    if not steps:
        return dataclasses.replace(finding, what=what)
    lead = "If the change was intended:" if finding.acceptance else "Or keep the change."
    remedy = say.text(t"{say.join('. ', steps)}. {lead} {finding.acceptance or finding.remedy}")
    return dataclasses.replace(finding, what=what, remedy=remedy)


def _label_steps(state: EarlierState) -> list[str]:
    """Return the step that gives nodes their labels back. bring_back restores only those that let a node qualify again."""
    commands = []
    for difference in state.differences:
        if difference.kind == "node" and difference.before != str(Hidden(b"")):
            label = difference.field.partition(" ")[2]
            option = ["--label-add", f"{label}={difference.before}"] if difference.before else ["--label-rm", label]
            commands.append(say.command(t"docker node update {say.words(option)} {difference.node_id}"))
    if not commands:
        return []
    return ["To put the labels back: " + say.command(" && ".join("{}" for dummy in commands), *commands)]


def _command(swarm: SwarmHealth, state: EarlierState, archives: t.Iterable[Archive]) -> str:
    """Return the command that returns to a state: from the log, else from the newest backup before its end. Empty without one."""
    if state.at:
        return return_command(state)
    point = swarm.data.archive_point if swarm.data else ""
    archive = newest_of((archive for archive in archives if archive.manifest.created < state.time), swarm.cluster_id)
    if point and (archive.manifest.created if archive else "") < created_of(point) < state.time:
        return return_command(state, bring_back_at=point)
    if archive:
        return return_command(state, bring_back_at="latest", **variables_for(archive.path, archive.host))
    # bring_back takes the newest recovery point before a time that the log does not reach.
    return return_command(state, bring_back_at=moment_text(moment(state.time) - 1)) if point else ""
