# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report lines that several operations share."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.quorum import QuorumHealth
from .host_info import HostInfo, HostInfos
from .outcome import Outcome
from .plan import Plan
from .swarms import Swarm, strays

_RECOVER = say.text(
    t"Bring the other managers back. If too few are left, print the plan of a recovery: {say.playbook('recover_quorum')}"
)


def quorum_summary(quorum: QuorumHealth) -> str:
    """Say how many managers are reachable and how many more may fail."""
    return f"{quorum.reachable} of {quorum.managers} managers reachable, {quorum.can_lose} may fail"


def quorum_line(info: HostInfo) -> str:
    """Describe the quorum that a host sees, with any problems and their remedies."""
    if info.quorum is None:
        return "the state of the quorum is unknown: " + info.why
    reasons = (say.text(t"{reason.message}: {reason.remedy}") for reason in info.quorum.reasons)
    return say.join(". ", [quorum_summary(info.quorum), *reasons])


def problem_of[T](swarm: Swarm, outcomes: t.Mapping[str, Outcome[T]]) -> str:
    """Say why an operation has failed for a swarm, with the remedy if the swarm has no quorum."""
    outcome = outcomes.get(swarm.host or "")
    problem = swarm.problem or (outcome.cause if outcome else "") or "the host did not answer"
    if not swarm.host and any(info.state == "quorum_lost" for info in swarm.infos.values()):
        problem += ". " + _RECOVER
    elif not swarm.host and any(info.state == "locked" for info in swarm.infos.values()):
        problem += ". First unlock the managers: " + say.playbook("unlock")
    return problem


def report_swarms[T](
    infos: HostInfos, swarms: t.Sequence[Swarm], outcomes: t.Mapping[str, Outcome[T]], describe: t.Callable[[T], str]
) -> Plan:
    """Report one line per swarm. Failed swarms, and hosts with a problem that are in no swarm, become failures.

    Args:
        outcomes: The results of the hosts that acted for the swarms.
        describe: Formats a successful result.
    """
    report = Plan()
    for swarm in swarms:
        if swarm.host:
            subject = say.swarm_label(swarm.cluster_id, " on ") + swarm.host
        else:
            subject = say.swarm(swarm.cluster_id) + f" ({', '.join(swarm.infos)})"
        outcome = outcomes.get(swarm.host or "")
        if not swarm.problem and outcome and outcome.value is not None:
            report.lines.append(say.prefixed(t"{subject}: ", describe(outcome.value)))
            continue
        failure = say.prefixed(t"{subject}: ", say.failed(problem_of(swarm, outcomes)))
        report.lines.append(failure)
        report.failures.append(failure)
    report.failures += [
        f"host {host}: FAILED: " + problem for host, problem in strays(infos, swarms).items() if problem
    ]
    if not swarms and not report.failures:
        report.failures.append("no swarm was found: no host of this play is a manager")
    return report
