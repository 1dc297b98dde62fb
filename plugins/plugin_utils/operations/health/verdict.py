# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict at the end of health and report."""

import collections
import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged, counted
from ...swarm.health.result import HealthResult, SwarmHealth
from .repair import RepairStep


def verdict_of(result: HealthResult, repairs: t.Sequence[RepairStep], unfinished: t.Sequence[RepairStep]) -> list[str]:
    """Return the verdict of a health check: a line for each swarm, and lines on unfinished repairs and on failed hosts in no swarm."""
    lines = []
    for swarm in result.swarms:
        state = say.capitalized(say.text(t"{say.swarm(swarm.cluster_id)} {_state(swarm)}. {_quorum(swarm)}."))
        lines.append(say.join(" ", [*_repaired(swarm, repairs), state]))
    if not lines:
        return ["No swarm was found."]
    if unfinished:
        names = say.join(", ", (step.name for step in unfinished))
        lines.append(say.text(t"The repair of {names} has NOT finished. This result is from before it."))
    if hosts := [other.host for other in result.others if other.problem]:
        lines.append(f"{counted(len(hosts), 'other host')} failed the check: {abridged(hosts)}.")
    return lines


def _repaired(swarm: SwarmHealth, repairs: t.Iterable[RepairStep]) -> t.Iterator[str]:
    """Yield a sentence for each repair whose result the last check has seen."""
    ready = {node.id for node in swarm.nodes if node.state == "ready"}
    listed = {node.id for node in swarm.nodes}
    for step in repairs:
        if step.replaces and step.replacement in listed and step.node_id not in listed:
            yield say.text(t"{step.name} was replaced.")
        elif not step.replaces and step.node_id in ready:
            yield say.text(t"{step.name} is running again.")


def _state(swarm: SwarmHealth) -> str:
    counts = collections.Counter(finding.severity for finding in swarm.findings)
    problems = [counted(counts[severity], severity) for severity in ("error", "warning") if counts[severity]]
    return f"has {' and '.join(problems)}" if problems else "is healthy"


def _quorum(swarm: SwarmHealth) -> str:
    quorum = swarm.quorum
    if quorum is None:
        return "It has no leader"
    if quorum.managers == 1:
        return "Its only manager is reachable"
    return f"{quorum.reachable} of {quorum.managers} managers are reachable, and {quorum.can_lose or 'no further one'} may fail"
