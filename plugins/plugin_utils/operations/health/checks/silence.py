# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the questions that got no answer, so that silence never passes for health."""

import typing as t

from .....module_utils import say
from .....module_utils.engine.model import Node
from .....module_utils.listing import abridged
from ....framework.planning.host_info import HostInfo
from ....framework.planning.outcome import Outcome
from ....swarm.applications.data_advice import BRING_NODES_BACK
from ....swarm.health.finding import Finding, Findings
from ..context import Context
from ..engine_trouble import UNRESPONSIVE, Troubles, described_state
from ..settling import awaits_leader
from .unlock_keys import KEY_UNCHECKED, check_escrowed

_MEMBER = ("manager", "worker")
_MOST_LISTED = 3


def check_members(context: Context) -> Findings:
    """Report each node that the swarm takes for working, and whose host does not answer as a working member."""
    for node in context.nodes:
        info = context.info_of(node)
        is_trusted = node.is_reachable if node.manager else node.state == "ready"
        if not is_trusted or info is None or info.state in _MEMBER or _has_own_finding(context, node, info):
            continue
        host = context.name_of(node)
        listed = "reachable" if node.manager else "ready"
        what = say.text(t"{described_state(info)}, although the swarm lists it as {listed}")
        if not info.is_silent:
            yield Finding(UNRESPONSIVE, "error", what, host, remedy=_engine_remedy(context, host, info))
            continue
        # Only Ansible's connection may be broken, so this is no error.
        remedy = "Check the host and Ansible's connection to it, so that its disk and its tasks can be checked"
        yield Finding("manager_not_asked" if node.manager else "worker_not_asked", "warning", what, host, remedy=remedy)


def _has_own_finding(context: Context, node: Node, info: HostInfo) -> bool:
    """Whether another check names the cause: a broken engine, disk_space, manager_locked, views_differ or node_id_twice."""
    if sum(other.node_id == node.id for other in context.swarm.infos.values()) > 1:
        return True
    disagrees = node.is_reachable and awaits_leader(info)
    return bool(context.fix_first(node)) or info.has_full_disk or info.state == "locked" or disagrees


def _engine_remedy(context: Context, host: str, info: HostInfo) -> str:
    if info.state == "daemon_down":
        return say.text(t"Start its engine: {say.module(host, 'swarm_engine', 'state=started')}")
    if info.state == "pending":
        return say.text(t"Reconnect it: {BRING_NODES_BACK}")
    return context.troubles.restart_remedy(host)


def check_processes(context: Context) -> Findings:
    """Report the tasks that count as running, although their process has ended. Swarm would never replace them."""
    names = {service["ID"]: service["Spec"]["Name"] for service in context.workloads.services}
    services = {task.id: names.get(task.service_id) for task in context.workloads.tasks}
    for host, info in sorted(context.swarm.infos.items()):
        for task, container in sorted(info.facts.symptoms.dead_containers.items() if info.facts.symptoms else ()):
            if service := services.get(task):
                what = (
                    f"its task on {host} counts as running, but the process has ended, and the engine has not noticed"
                )
                kill = say.ad_hoc(host, say.command(t"docker kill {container[:12]}"))
                yield Finding(
                    "task_process_gone",
                    "error",
                    what,
                    service,
                    remedy="End the task, so that Swarm replaces it: " + kill,
                )


def check_answers(context: Context) -> Findings:
    """Report the working members that have left a question unanswered. The other hosts have a finding about their state."""
    for host, info in sorted(context.swarm.infos.items()):
        if info.state not in _MEMBER:
            continue
        calls = [*failed_calls(context.troubles, host), *_failed_key_call(context, host)]
        if errors := list(dict.fromkeys([*(info.facts.unanswered or ()), *calls])):
            what = say.text(t"the host was not checked in full: {abridged(errors, _MOST_LISTED)}")
            yield Finding("host_unchecked", "warning", what, host, remedy="Remove the cause, and run again")


def failed_calls(troubles: Troubles, host: str) -> list[str]:
    """Return an error for each module call that has given no answer on a host, after swarm_info. Also for a host in no swarm."""
    calls: dict[str, Outcome[t.Any] | None] = {}
    calls["its archives were not listed"] = troubles.play.outcomes("archives", object).get(host)
    if not troubles.to_fix(host):  # that finding mentions a failed diagnosis
        calls["its swarm state was not diagnosed"] = troubles.outcomes.get(host)
    return [say.text(t"{what} ({cause})") for what, outcome in calls.items() if (cause := _cause(outcome))]


def _failed_key_call(context: Context, host: str) -> t.Iterator[str]:
    """Yield an error if a host was asked for the unlock key in vain. An error of ours, such as a worker's, is an answer."""
    if context.key is None or any(finding.id == KEY_UNCHECKED for finding in check_escrowed(context)):
        return
    outcome = context.play.outcomes("key", object).get(host)
    if outcome and not outcome.error and (cause := _cause(outcome)):
        yield say.text(t"its unlock key was not read ({cause})")


def _cause(outcome: Outcome[t.Any] | None) -> str:
    """Return why a task has failed. With `failed_when: false`, only its message shows the failure."""
    return outcome.cause or outcome.message.rstrip(". ") if outcome and not outcome.skipped else ""
