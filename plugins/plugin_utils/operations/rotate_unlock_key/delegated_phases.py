# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adapt the rotation's phases to roles/swarm/tasks/delegated/rotate.yml, in which one host loops over the managers."""

import dataclasses
import typing as t

from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import WHOLE_PLAY, Planner, PlannerPhase, Scope
from ...framework.planning.swarms import swarms_of

_LOOP_VARIABLE = "__rotate_unlock_key_host"
#: The registered JSON of a task, by host.
_Registered = t.Mapping[str, t.Mapping[str, t.Any]]


def add_delegated_phases(planner: Planner) -> None:
    """Declare delegated_NAME for each phase of the rotation."""
    for name in ("plan", "change", "ready", "retire", "report"):
        planner.phases[f"delegated_{name}"] = _delegated(planner.phases[name])


def _delegated(phase: PlannerPhase) -> PlannerPhase:
    """Return a phase that plans as if all managers of the calling host's swarm were in the play. It sets no statistics."""

    def decide(play: Play) -> Plan:
        (caller,) = play.hosts
        spread = dataclasses.replace(
            play, task_results={name: _by_host(answers) for name, answers in play.task_results.items()}
        )
        own = [swarm.infos for swarm in swarms_of(spread.infos) if caller in swarm.infos]
        infos = own[0] if own else {caller: spread.infos[caller]}
        registered = {**spread.task_results, "info": {host: info.raw for host, info in infos.items()}}
        plan = phase.decide(dataclasses.replace(play, hosts=list(infos), task_results=registered))
        return dataclasses.replace(plan, stats=None)

    return dataclasses.replace(phase, decide=decide, scope=Scope.DELEGATING_HOST, subject=WHOLE_PLAY)


def _by_host(answers: _Registered) -> _Registered:
    items = [item for answer in answers.values() for item in answer.get("results", ())]
    return {item[_LOOP_VARIABLE]: item for item in items} if items else answers
