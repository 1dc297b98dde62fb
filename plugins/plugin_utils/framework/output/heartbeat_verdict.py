# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the variables that a role has left whether its heartbeat reports a failure, and with which reason.

A rescue section would be given the error, but it would have to raise that again, which changes the output, the recap
and what the calling play sees.
"""

import typing as t

from ....module_utils.listing import abridged
from ..planning.outcome import message_of

Variables = t.Mapping[str, t.Any]

#: "finished" or "failed" on the hosts that have come to the end of the role; see send_heartbeat.yml.
STATE = "__swarm_heartbeat_state"
#: The results of the checks in enter.yml.
_ENTRY_CHECKS = ("__swarm_entry", "__swarm_removed")


class Registered(t.NamedTuple):
    """The names under which a role registers results."""

    first: str  #: of the first task that each host runs
    plan: str
    report: str


OPERATIONS = {
    "backup": Registered("__backup_info", "__backup_plan", "backup_result"),
    "backup_data": Registered("__backup_data_info", "__backup_data_plan", "__backup_data_report"),
    "verify_backup": Registered("__verify_backup_info", "__verify_backup_plan", "verify_backup_result"),
}


def failures_of(operation: str, hosts: t.Mapping[str, Variables], active: t.Container[str]) -> list[str]:
    """Say why the run has failed. The list is empty only if the role's report has no failure, and each host that began has finished.

    Args:
        operation: The role.
        hosts: The variables of each host of the play.
        active: The hosts that Ansible has not removed from the play.
    """
    names = OPERATIONS[operation]
    arrived = {host: known for host, known in hosts.items() if known.get(STATE)}
    for known in arrived.values():
        for name in _ENTRY_CHECKS:
            if known.get(name, {}).get("failed"):
                return [str(message_of(known[name]))]
    report = next(filter(None, (_current_report(names, known) for known in arrived.values())), None)
    if report and report["failures"]:
        return list(report["failures"])
    if not report:
        for known in arrived.values():
            if error := _last_error(operation, known):
                return [error]
    if failed := [host for host, known in arrived.items() if known[STATE] != "finished"]:
        return [f"a task failed on {abridged(failed)}. See the output of the run."]
    began = [host for host, known in hosts.items() if names.first in known]
    if lost := [host for host in began if host not in arrived and host not in active]:
        return [f"{abridged(lost)} failed or became unreachable."]
    return [] if report else ["the run ended without a report."]


def good_hosts(operation: str, hosts: t.Mapping[str, Variables]) -> set[str]:
    """Return the hosts of the swarms that have succeeded, in a run whose report has failures of other swarms."""
    for known in hosts.values():
        if known.get(STATE) and (report := _current_report(OPERATIONS[operation], known)):
            return set(report.get("good_hosts", ())) if report["failures"] else set()
    return set()


def is_served(operation: str, hosts: t.Mapping[str, Variables], monitored: t.Iterable[str]) -> bool:
    """Whether a run without a failure has worked for one of the monitored hosts."""
    for known in hosts.values():
        if known.get(STATE) and (report := _current_report(OPERATIONS[operation], known)):
            return not set(report.get("good_hosts", hosts)).isdisjoint(monitored)
    return False


def _current_report(names: Registered, known: Variables) -> Variables | None:
    """Return the report of this run of the role; None if there is none, or it is left from an earlier use."""
    plan = known.get(names.plan, {})
    report = known.get(names.report)
    if not isinstance(report, t.Mapping) or "decided_at" not in report or "decided_at" not in plan:
        return None
    return report if report["decided_at"] >= plan["decided_at"] else None


def _last_error(operation: str, known: Variables) -> str:
    """Return the last error among the registered results.

    Variables are in the order of their tasks, and the role has gone on after any earlier error.
    """
    for name in reversed(list(known)):
        if name.startswith(f"__{operation}_") or name == OPERATIONS[operation].report:
            result = known[name]
            if isinstance(result, t.Mapping) and result.get("failed"):
                return str(message_of(result))
    return ""
