# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unlock all locked managers at the same time, and wait for the quorum of each swarm."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import Event, impact_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.plugin_utils.fleet import LEADERLESS, swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Answers, Info, Plan, Play

#: Seconds to wait for a leader. With one of three managers missing, it took up to 34.
WAIT = 60


def plan(play: Play) -> Plan:
    """Give each manager without a quorum the ID of its swarm, whose keys it gets from the escrow."""
    found = {host: info for host, info in sorted(play.infos.items()) if info.state in ("locked", *LEADERLESS)}
    locked = ", ".join(host for host, info in found.items() if info.state == "locked")
    lines = [f"Will unlock {locked}"] if locked else []
    if play.options["restart_if_stuck"]:
        lines += [f"If its engine has to be restarted, {line}" for line in _restart_impact(found)]
    return Plan(lines=lines, steps={host: info.cluster_id for host, info in found.items()})


def _restart_impact(infos: Answers) -> list[str]:
    """What restarts would stop. A manager that has had no quorum since its unlock runs only standalone containers."""
    workloads = Workloads(containers={host: info.get("containers") or () for host, info in infos.items()})
    return impact_of(workloads, list(infos), Event.RESTART).lines()


def wait(play: Play) -> Plan:
    """Give each manager that knows no leader yet the seconds to wait for one.

    Where too few managers are unlocked there is nothing to wait for, and only an engine that should be restarted is asked again.
    """
    answer = Plan()
    for members in _swarms(play).values():
        seconds = (play.options["swarm_wait_timeout"] or WAIT) if _can_have_quorum(members) else 0
        if seconds or play.options["restart_if_stuck"]:
            answer.steps.update({host: seconds for host, last in members.items() if last.state in LEADERLESS})
    return answer


def report(play: Play) -> Plan:
    """Report what became of each swarm and each host. A manager that is locked, or a swarm without a quorum, is a failure."""
    swarms = _swarms(play)
    lines = [f"swarm {cluster}: {_swarm(members, check=play.check)}" for cluster, members in swarms.items()]
    led = {host for members in swarms.values() if _has_leader(members) for host in members}
    lines += [f"host {host}: {_host(play, host, last, host in led)}" for host, last in sorted(_last(play).items())]
    lines += [f"host {host}: {note}" for host in sorted(play.infos) for note in _completion(play, host)]
    if not swarms:
        lines.append("FAILED: no swarm was found: no host of this play is a manager")
    # Hosts that were skipped are a reason as well, once there is a failure.
    failures = [line for line in lines if "FAILED: " in line or ": skipped, " in line]
    return Plan(lines=lines, failures=failures if any("FAILED: " in line for line in failures) else [])


def _completion(play: Play, host: str) -> list[str]:
    """What was done on a host after its unlock, or could not be done."""
    result = play.said.get("completed", {}).get(host) or play.said.get("checked", {}).get(host, Answer())
    notes, done = [], "would be" if play.check else "was"
    if result.get("healed"):
        notes.append(f"the swarm listed it as down, so its engine {done} restarted and unlocked again")
    notes += [f"container {name} {done} started again" for name in result.get("containers", {}).get("started", ())]
    if result.get("failed"):
        notes.append(f"FAILED: {result.cause}")
    return notes


def _last(play: Play) -> dict[str, Answer]:
    """The last that each host has said."""
    last = {**play.infos, **play.said.get("tried", {}), **play.said.get("waited", {})}
    for host, restarted in play.said.get("restarted", {}).items():
        again = {"state": "locked", "failed": True, "msg": "locked again by the restart of its engine"}
        last[host] = Answer({**last[host], **again, **(restarted if restarted.cause else {})})
    return last


def _swarms(play: Play) -> dict[str, dict[str, Answer]]:
    """The last that the managers of each swarm have said, by its ID."""
    last, swarms = _last(play), {}
    for swarm in swarms_of(play.infos):
        able = [host for host, info in swarm.infos.items() if info.state not in ("worker", "unreachable")]
        swarms.update({swarm.cluster_id: {host: last[host] for host in able}} if able else {})
    return swarms


def _unlocked(members: Answers) -> list[Answer]:
    """Those of some managers that are unlocked, or would be."""
    return [
        last
        for last in members.values()
        if not last.cause and (last.state in ("manager", *LEADERLESS) or last.get("outcome") == "unlocked")
    ]


def _has_leader(members: Answers) -> bool:
    return any(last.state == "manager" for last in _unlocked(members))


def _numbers(members: Answers) -> Info:
    """How many managers their swarm has, how many are a majority, and how many are reachable; nothing when nobody can tell."""
    known = [last["quorum"] for last in members.values() if (last.get("quorum") or {}).get("managers")]
    return max(known, key=lambda quorum: quorum["reachable"] or 0, default={})


def _can_have_quorum(members: Answers) -> bool:
    return len(_unlocked(members)) >= _numbers(members).get("majority", 1)


def _swarm(members: Answers, *, check: bool) -> str:
    numbers, unlocked = _numbers(members), len(_unlocked(members))
    if _has_leader(members):
        return f"has a quorum, {numbers['reachable']} of {numbers['managers']} managers reachable"
    of_all = f"{unlocked} of {numbers.get('managers', 'its')} managers"
    if check and _can_have_quorum(members):
        return f"{of_all} would be unlocked"
    return f"FAILED: no quorum: {of_all} known to be unlocked, {numbers.get('majority', 'a majority')} needed"


def _host(play: Play, host: str, last: Answer, has_leader: bool) -> str:
    """What became of a host, whose swarm may have a leader."""
    tried = play.said.get("tried", {}).get(host, Answer())
    if last.state == "unreachable":
        return "skipped, it cannot be reached"
    if last.state in ("inactive", "worker"):
        return f"nothing to unlock, {last.why}"
    if last.cause:
        return f"FAILED: {last.cause}"
    if last.state in LEADERLESS and has_leader:
        return "FAILED: it is unlocked, but has not found the leader of its swarm; see the journal of its engine"
    if not _unlocked({host: last}):
        return f"FAILED: {last.why}"
    text = "was not locked"
    if tried.get("unlock_key_fingerprint"):
        text = f"{'would be unlocked' if play.check else 'unlocked'} with key {tried['unlock_key_fingerprint']}"
    if tried.get("recovered"):
        text += ", which nobody keeps: a rotation was cut off; run quorate.swarm.rotate_unlock_key now"
    if last.get("stuck"):
        text += " and waits for the others; until they come, its engine hangs in requests to a swarm, and takes 90 s to stop"
    return text
